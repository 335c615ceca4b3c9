name: syncobj
command: [/usr/bin/python3, store.py, "{ip}", "{others}"]
peer: "{ip}:7001"
election_timeout: 400ms..1400ms
client:
  http:
    write: {method: POST, url: "http://{ip}:7000/{key}", body: "{value}"}
    read: {method: POST, url: "http://{ip}:7000/{key}"}
log:
  leader: 'leader of term (?P<term>\d+)'
