<template>
  <figure class="diagram">
    <svg
      viewBox="0 0 360 246"
      role="img"
      aria-label="The fence admits a write from Ada in epoch 1. While Ada is paused, Bob writes in epoch 2. The fence then rejects Ada’s late write."
    >
      <text x="34" y="10" class="name">Ada</text>
      <text x="180" y="10" class="name">Fence</text>
      <text x="326" y="10" class="name">Bob</text>
      <path d="M34 24V244M180 24V244M326 24V244" class="lifeline" />
      <text x="90" y="44">write, epoch 1</text>
      <path d="M34 58H144m-6 -4l6 4l-6 4" />
      <rect x="148" y="44" width="64" height="28" rx="7" class="follower" />
      <text x="180" y="58">mark: 1</text>
      <rect x="2" y="78" width="64" height="72" rx="7" class="failed" />
      <text x="34" y="114">paused</text>
      <rect x="294" y="76" width="64" height="28" rx="7" class="leader" />
      <text x="326" y="90">elected</text>
      <text x="270" y="116">write, epoch 2</text>
      <path d="M326 130H216m6 -4l-6 4l6 4" />
      <rect x="148" y="116" width="64" height="28" rx="7" class="follower" />
      <text x="180" y="130">mark: 2</text>
      <text x="90" y="172">write, epoch 1</text>
      <path d="M34 186H144m-6 -4l6 4l-6 4" />
      <rect x="148" y="174" width="64" height="60" rx="7" class="failed" />
      <text x="180" y="204">1 &lt; 2</text>
      <text x="92" y="208">FencedError</text>
      <path d="M148 222H38m6 -4l-6 4l6 4" class="rejected" />
    </svg>
    <figcaption>The fence remembers the highest epoch that it has seen.</figcaption>
  </figure>
</template>

<style src="./diagram.css"></style>
