# A template for a store on NuRaft. The flags and URLs stand for those of your store.
# See docs/reference/decoders.md.
name: nuraft
command: [./store, "--id={id}", "--raft={ip}:25000", "--members={peers}", "--dir={dir}", "--http={ip}:8000"]
peer: "{id}={ip}:25000"
client:
  http:
    write: {method: PUT, url: "http://{ip}:8000/{key}", body: "{value}"}
    read: {url: "http://{ip}:8000/{key}", missing: 404}
