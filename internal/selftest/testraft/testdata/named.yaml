# The test Raft with members that keep their names at a new address. The start-up check finds that add moves them.
name: testraft
command: [./testraft, -members, -id, "{name}", -listen, "{ip}:7000", -peers, "{others}", -dir, "{dir}"]
peer: "{name}={ip}:7000"
env: {GOMAXPROCS: "1"}
election_timeout: 500ms..1s
features: [check_quorum]
clock_drift: 10%
client:
  http:
    write: {method: PUT, url: "http://{ip}:7000/kv/{key}", body: "{value}"}
    read: {url: "http://{ip}:7000/kv/{key}", missing: 404}
  definite: [503]
members:
  join_args: [-join]
  add: [{method: POST, url: "http://{ip}:7000/members/voter/{member}={member_ip}:7000"}]
  remove: [{method: POST, url: "http://{ip}:7000/members/none/{member}"}]
