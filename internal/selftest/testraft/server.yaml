# Build the program beside this file first: go build -o testraft .
name: testraft
command: [./testraft, -id, "{name}", -listen, "{ip}:7000", -peers, "{others}", -dir, "{dir}"]
peer: "{ip}:7000"
env: {GOMAXPROCS: "1"}
election_timeout: 500ms..1s
client:
  http:
    write: {method: PUT, url: "http://{ip}:7000/kv/{key}", body: "{value}"}
    read: {url: "http://{ip}:7000/kv/{key}", missing: 404}
  definite: [503]
