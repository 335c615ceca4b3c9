# A template for a store on dragonboat. The flags and URLs stand for those of your store.
# See docs/reference/decoders.md.
name: dragonboat
command: [./store, "-replica={id}", "-raft={ip}:63001", "-members={peers}", "-dir={dir}", "-http={ip}:8000"]
peer: "{id}={ip}:63001"
election_timeout: 1s..2s   # once to twice ElectionRTT times RTTMillisecond
client:
  http:
    write: {method: PUT, url: "http://{ip}:8000/{key}", body: "{value}"}
    read: {url: "http://{ip}:8000/{key}", missing: 404}
