<template>
  <figure class="diagram">
    <svg
      viewBox="0 0 360 226"
      role="img"
      aria-label="Ada is cut off from Bob and Eve. By default, both Ada and Bob lead. With a quorum, only Bob leads."
    >
      <text x="180" y="10" class="name">Default election</text>
      <rect x="2" y="38" width="100" height="34" rx="7" class="leader" />
      <text x="52" y="55">Ada leads</text>
      <path d="M124 28l-6 14l12 14l-12 14l6 14" class="rejected" />
      <rect x="146" y="38" width="96" height="34" rx="7" class="leader" />
      <text x="194" y="55">Bob leads</text>
      <path d="M242 55h20" />
      <rect x="262" y="38" width="96" height="34" rx="7" class="follower" />
      <text x="310" y="55">Eve follows</text>
      <text x="52" y="88" class="note">keeps working</text>
      <text x="252" y="88" class="note">elect a second leader</text>
      <text x="180" y="134" class="name">With quorum()</text>
      <rect x="2" y="162" width="100" height="34" rx="7" class="follower" />
      <text x="52" y="179">Ada waits</text>
      <path d="M124 152l-6 14l12 14l-12 14l6 14" class="rejected" />
      <rect x="146" y="162" width="96" height="34" rx="7" class="leader" />
      <text x="194" y="179">Bob leads</text>
      <path d="M242 179h20" />
      <rect x="262" y="162" width="96" height="34" rx="7" class="follower" />
      <text x="310" y="179">Eve follows</text>
      <text x="52" y="212" class="note">has 1 of 3 votes</text>
      <text x="252" y="212" class="note">have 2 of 3 votes</text>
    </svg>
    <figcaption>A partition cuts off Ada, the leader.</figcaption>
  </figure>
</template>

<style src="./diagram.css"></style>
