name: settings
command: [./settings, "-ip={ip}", "-peers={peers}", "-dir={dir}"]
peer: "{ip}"
client:
  http:
    write: {method: PUT, url: "http://{ip}:8000/settings/{key}", body: "{value}"}
    append: {method: PUT, url: "http://{ip}:8000/settings/{key}", body: "+{value}"}
    delete: {method: DELETE, url: "http://{ip}:8000/settings/{key}"}
    read: {url: "http://{ip}:8000/settings/{key}", value: value, missing: 404}
  definite: [503]
