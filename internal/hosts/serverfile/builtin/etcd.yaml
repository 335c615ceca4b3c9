# etcd 3.4 or later, through its v3 API. Debian package: etcd-server.
name: etcd
command:
  - etcd
  - --name={name}
  - --data-dir={dir}/etcd
  - --listen-peer-urls=http://{ip}:2380
  - --initial-advertise-peer-urls=http://{ip}:2380
  - --listen-client-urls=http://{ip}:2379
  - --advertise-client-urls=http://{ip}:2379
  - --initial-cluster={peers}
  - --election-timeout={election_ms}
  - --heartbeat-interval={heartbeat_ms}    # raftsim keeps it within etcd's limit, a fifth of the election timeout
  - --pre-vote={pre_vote}
  - --snapshot-count={snapshot_every}
  - --strict-reconfig-check=false          # otherwise members change only after 5s without a fault
# A flag on the command line replaces its variable. Releases before 3.6 also get the names with EXPERIMENTAL_.
env:
  # etcd 3.4 lacks this setting and keeps 5,000 entries, which the activity backlog exceeds.
  ETCD_SNAPSHOT_CATCHUP_ENTRIES: "10"
  # A short history is compacted in several steps too, between which a member can crash.
  ETCD_COMPACTION_BATCH_LIMIT: "4"
  ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL: 1s
  ETCD_BACKEND_BATCH_LIMIT: "{batch_limit}"
  ETCD_BACKEND_BATCH_INTERVAL: "{batch_interval}"
  ETCD_INITIAL_ELECTION_TICK_ADVANCE: "{tick_advance}"
knobs:
  batch_limit: [10000, 1]                  # the database commits after every operation
  batch_interval: [100ms, 10s]             # or stays far behind the log
  tick_advance: [true, false]
peer: "{name}=http://{ip}:2380"
features: [pre_vote, check_quorum]

client:
  etcd: "{ip}:2379"   # transactions, watches, leases and compaction over gRPC; see docs/reference/etcd-api.md
  http:
    write:
      url: http://{ip}:2379/v3/kv/put
      body: '{"key": "{key|base64}", "value": "{value|base64}"}'
    read:
      url: http://{ip}:2379/v3/kv/range
      body: '{"key": "{key|base64}"}'
      value: kvs.0.value
      base64: true
    cas:
      url: http://{ip}:2379/v3/kv/txn
      body: >-
        {"compare": [{"key": "{key|base64}", "target": "VALUE", "value": "{expect|base64}"}],
        "success": [{"request_put": {"key": "{key|base64}", "value": "{value|base64}"}}],
        "failure": [{"request_range": {"key": "{key|base64}"}}]}
      mismatch: '"response_range"'
      value: responses.0.response_range.kvs.0.value
      base64: true

log:
  leader: 'became leader at term (?P<term>\d+)'
  follower: 'became follower at term (?P<term>\d+)'
  candidate: 'became candidate at term (?P<term>\d+)'
  # A joining member exits if it reaches no peer, or only one with an outdated member list.
  restart: 'cannot fetch cluster info from peer urls|error validating peerURLs|incompatible with current running'

members:
  join_args: [--initial-cluster-state=existing]
  add:
    - url: http://{ip}:2379/v3/cluster/member/add
      body: '{"peerURLs": ["http://{member_ip}:2380"], "isLearner": true}'
      accept: 'Peer URLs already exists|member ID already exist'
  promote:
    - {method: POST, url: "http://{ip}:2379/v3/cluster/member/list", capture: '"ID":"(?P<uid>\d+)"[^}]*/{member_ip}:'}
    - {url: "http://{ip}:2379/v3/cluster/member/promote", body: '{"ID": "{uid}"}', accept: 'a learner member"'}
  remove:
    - {method: POST, url: "http://{ip}:2379/v3/cluster/member/list", capture: '"ID":"(?P<uid>\d+)"[^}]*/{member_ip}:'}
    - {url: "http://{ip}:2379/v3/cluster/member/remove", body: '{"ID": "{uid}"}', accept: 'member not found'}
  transfer:
    - {method: POST, url: "http://{ip}:2379/v3/cluster/member/list", capture: '"ID":"(?P<uid>\d+)"[^}]*/{member_ip}:'}
    - {url: "http://{ip}:2379/v3/maintenance/transfer-leadership", body: '{"targetID": "{uid}"}'}
  move:
    - method: POST
      url: http://{ip}:2379/v3/cluster/member/list
      capture: '"ID":"(?P<uid>\d+)"[^}]*/{member_old_ip}:'
    - url: http://{ip}:2379/v3/cluster/member/update
      body: '{"ID": "{uid}", "peerURLs": ["http://{member_ip}:2380"]}'

actions:
  compact:
    - {url: "http://{ip}:2379/v3/kv/range", body: '{"key": "AA=="}', capture: '"revision":\s*"(?P<revision>\d+)"'}
    - {url: "http://{ip}:2379/v3/kv/compaction", body: '{"revision": "{revision}"}', accept: has been compacted}
  defrag:
    - {method: POST, url: "http://{ip}:2379/v3/maintenance/defragment"}

# All keys, with their values, revisions and leases. The gateway of etcd 3.4 has no path for HashKV.
# The index is the committed one, because raftAppliedIndex ignores snapshots.
digest:
  - {method: POST, url: "http://{ip}:2379/v3/maintenance/status", capture: '"raftIndex":\s*"(?P<index>\d+)"'}
  - url: http://{ip}:2379/v3/kv/range
    body: '{"key": "AA==", "range_end": "AA==", "serializable": true}'
    capture: '(?s)"header".*?}(?P<hash>.+)'
