<script setup lang="ts">
// biome-ignore-all lint/correctness/noUnusedImports: Biome does not see uses in the template.
// biome-ignore-all lint/correctness/noUnusedVariables: Biome does not see uses in the template.
import { computed, onMounted, onUnmounted, ref } from 'vue';
import { Election, formatDuration, type Member } from './election.ts';

const FAULTS = [
  { fault: 'closed', label: 'Close', detail: 'a clean exit' },
  { fault: 'crashed', label: 'Crash', detail: 'no warning' },
  { fault: 'hung', label: 'Hang', detail: 'a busy loop' },
] as const;
const COUNT_INTERVAL_MS = 700;

const election = new Election();
const { view } = election;
const isMounted = ref(false);
const isCounting = ref(false);
let timer: ReturnType<typeof setInterval>;

const status = computed(() => {
  if (!isMounted.value) return 'This election starts once JavaScript runs.';
  if (view.problem) return `The live election cannot run. ${view.problem}`;
  if (view.news) return view.news;
  return election.leader ? `${election.leader.name} leads. Try to break it.` : 'Electing a leader…';
});

function roleOf(member: Member): string {
  if (!isMounted.value || view.problem) return 'stopped';
  if (member.status !== 'running') return member.status;
  return member === election.leader ? 'leader' : 'follower';
}

function count(): void {
  const follower = view.members.find((member) => roleOf(member) === 'follower');
  if (isCounting.value && follower) election.add(follower);
}

/** A hidden tab should cost nothing, and may be suspended before it can clean up. */
function runWhileVisible(): void {
  if (document.hidden) election.stop();
  else election.start();
}

onMounted(() => {
  isMounted.value = true;
  isCounting.value = !matchMedia('(prefers-reduced-motion: reduce)').matches;
  timer = setInterval(count, COUNT_INTERVAL_MS);
  document.addEventListener('visibilitychange', runWhileVisible);
  runWhileVisible();
});

onUnmounted(() => {
  clearInterval(timer);
  document.removeEventListener('visibilitychange', runWhileVisible);
  election.stop();
});
</script>

<template>
  <section class="election" aria-labelledby="election-title">
    <header>
      <h2 id="election-title">Live election</h2>
      <label v-if="isMounted && !view.problem">
        <input v-model="isCounting" type="checkbox" /> Keep counting
      </label>
    </header>
    <ul class="members">
      <li v-for="member in view.members" :key="member.name" :data-role="roleOf(member)">
        <svg class="crown" viewBox="0 0 24 20" aria-hidden="true">
          <path d="M2 17 0 4l7 5 5-8 5 8 7-5-2 13z" />
        </svg>
        <span class="name">{{ member.name }}</span>
        <span class="role">{{ roleOf(member) }}</span>
        <span class="count">{{ member.count }}</span>
        <button
          type="button"
          :aria-label="`+1 from ${member.name}`"
          :aria-disabled="member.status !== 'running'"
          @click="election.add(member)"
        >
          +1
        </button>
      </li>
    </ul>
    <p class="status" role="status">{{ status }}</p>
    <button v-if="view.problem" type="button" @click="election.start()">Try again</button>
    <div v-else class="faults">
      <div v-for="{ fault, label, detail } in FAULTS" :key="fault">
        <!-- Unlike `disabled`, `aria-disabled` keeps the keyboard focus during a failover. -->
        <button type="button" :aria-disabled="!election.isSettled" @click="election.inject(fault)">
          {{ label }} <span>the leader</span>
        </button>
        <strong v-if="view.failoverMs[fault]">{{ formatDuration(view.failoverMs[fault]) }}</strong>
        <template v-else>{{ detail }}</template>
      </div>
    </div>
    <p class="caption">
      Three Web Workers stand in for tabs and share one counter, with no server. When the leader
      fails, another takes over and the count continues.
      <template v-if="!view.hasLocks">
        Without Web Locks, which need HTTPS, detecting a crash takes seconds.
      </template>
    </p>
  </section>
</template>

<style scoped src="./live-election.css"></style>
