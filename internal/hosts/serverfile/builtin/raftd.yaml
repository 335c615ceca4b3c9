# raftd, the server that ships with raftsim.
name: raftd
command:
  - raftd
  - serve
  - --id={name}
  - --data={dir}/raftd
  - --listen={ip}:7100
  - --peers={peers}
  - --election-timeout={election_ms}ms..{election_max_ms}ms
  - --heartbeat={heartbeat_ms}ms
  - --snapshot-every={snapshot_every}
  - --snapshot-keep={snapshot_every/10}
  - --log-format=json
  - --test-control                         # only a test may turn pre-vote off
  - --test-options=pre-vote={pre_vote|onoff},segment-bytes={segment},max-entries={entries},max-inflight={inflight}
knobs:                                     # 0 selects raftd's default
  segment: [0, 1024]
  entries: [0, 2]
  inflight: [0, 2]
env:
  RAFTD_ENDPOINTS: "{ip}:7100"
peer: "{name}={ip}:7100"
disk: posix                                # raftd relies on nothing beyond POSIX
features: [pre_vote, check_quorum]

client:
  raftd: "{ip}:7100"

log:
  leader: '"term":(?P<term>\d+),"role":"leader"'
  follower: '"term":(?P<term>\d+),"role":"(pre-candidate|follower)"'
  candidate: '"term":(?P<term>\d+),"role":"candidate"'

members:
  join_args: [--join]
  add:
    - command: [raftd, member, add, "{member}={member_ip}:7100", --learner]
  promote:
    - command: [raftd, member, promote, "{member}"]
  remove:
    - {command: [raftd, member, remove, "{member}"], accept: 3}
  transfer:
    - command: [raftd, transfer, "{member}"]
  moves_itself: true

actions:
  snapshot: [{command: [raftd, snapshot]}]

digest:
  - command: [raftd, status, --json]
    accept: '"digest"'                     # the exit code also reports problems of other members
    capture: '"id":"{name}"[^}]*"applied":(?P<index>\d+)[^}]*"digest":"(?P<hash>\w+)"'
