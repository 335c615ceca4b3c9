# The test Raft with membership changes, leadership transfers and lease reads.
# Build the program beside this file first: go build -o testraft .
name: testraft
command: [./testraft, -members, -id, "{name}", -listen, "{ip}:7000", -peers, "{others}", -dir, "{dir}"]
peer: "{ip}:7000"
env: {GOMAXPROCS: "1"}
election_timeout: 500ms..1s
features: [check_quorum]
clock_drift: 10%
members:
  join_args: [-join]
  add: [{method: POST, url: "http://{ip}:7000/members/learner/{member_ip}:7000"}]
  promote: [{method: POST, url: "http://{ip}:7000/members/voter/{member_ip}:7000"}]
  remove: [{method: POST, url: "http://{ip}:7000/members/none/{member_ip}:7000"}]
  transfer: [{method: POST, url: "http://{ip}:7000/transfer/{member_ip}:7000"}]
client:
  http:
    write: {method: PUT, url: "http://{ip}:7000/kv/{key}", body: "{value}"}
    read: {url: "http://{ip}:7000/kv/{key}", missing: 404}
  definite: [503]
