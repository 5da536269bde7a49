<template>
  <figure class="diagram">
    <svg
      viewBox="0 0 360 168"
      role="img"
      aria-label="Timeline: Ada leads in epoch 1, then hangs. After 3 seconds, Bob leads in epoch 2. Ada resumes as a follower."
    >
      <text x="16" y="54" class="name">Ada</text>
      <text x="16" y="100" class="name">Bob</text>
      <path d="M142 32V22H232V32" />
      <text x="187" y="10" class="note">3 s without a heartbeat</text>
      <rect x="38" y="37" width="102" height="34" rx="7" class="leader" />
      <text x="89" y="54">leads, epoch 1</text>
      <rect x="144" y="37" width="138" height="34" rx="7" class="failed" />
      <text x="213" y="54">hangs</text>
      <rect x="286" y="37" width="72" height="34" rx="7" class="follower" />
      <text x="322" y="54">follows</text>
      <rect x="38" y="83" width="192" height="34" rx="7" class="follower" />
      <text x="134" y="100">follows</text>
      <rect x="234" y="83" width="124" height="34" rx="7" class="leader" />
      <text x="296" y="100">leads, epoch 2</text>
      <path d="M38 136H358m-6 -4l6 4l-6 4" />
      <text x="198" y="154" class="note">time</text>
    </svg>
    <figcaption>A failover after a hang. New calls wait until Bob takes over.</figcaption>
  </figure>
</template>

<style src="./diagram.css"></style>
