# The first leader is still retrying n2 when it hands over to n3. After n2 restarts, that retry carries the old term
# together with n3's entries.
name: deposed-leader
about: A deposed leader sends entries of a later term under its own term.
duration: 540ms
seeds: 2
subject: hashicorp
network:
  latency: 1ms
clients:
  rate: 0/s
  keys: 1
  mix: {get: 100%}
  reads_anywhere: true
timeline:
  - {at: 0s, burst: 1}
  - {during: 50ms..500ms, crash: n2}
  - {at: 250ms, transfer: n3}
  - {at: 460ms, crash: n3}
expect:
  - violates: monotonic
