package compose

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/image"
)

// inProject makes a directory called shop with the files, given as names and texts, the working directory.
func inProject(t *testing.T, files ...string) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "shop")
	for i := 0; i < len(files); i += 2 {
		path := filepath.Join(dir, files[i])
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(files[i+1]), 0o644))
	}
	t.Chdir(dir)
	t.Setenv("COMPOSE_PROJECT_NAME", "")
	t.Setenv("COMPOSE_PROFILES", "")
}

// withImages gives every service an image that has an entrypoint and a health check.
func withImages(p *Project) *Project {
	p.images = map[string]*image.Image{}
	for _, s := range p.services() {
		p.images[s.Name] = &image.Image{Name: p.imageNames(s)[0], Config: image.Config{
			Entrypoint: []string{"/store"}, Cmd: []string{"serve"},
			Healthcheck: &v1.HealthConfig{Test: []string{"CMD", "/store", "health"}, Interval: 5 * time.Second, Retries: 4},
		}}
	}
	return p
}

func mustLoad(t *testing.T, o Options) *Project {
	t.Helper()
	if o.Files == nil {
		o.Files = []string{"compose.yaml"}
	}
	p, err := Load(t.Context(), o)
	require.NoError(t, err)
	return withImages(p)
}

// derive returns the parsed server file of a project with the given nodes.
func derive(t *testing.T, p *Project, nodes ...string) *serverfile.File {
	t.Helper()
	text, err := p.ServerFile(Plan{Nodes: singles(nodes)})
	require.NoError(t, err)
	f, err := serverfile.Parse("derived.yaml", text)
	require.NoError(t, err)
	return f
}

func envOf(h *serverfile.Placement, name string) string {
	value := h.Env[name]
	return value.Expand(h.Identity())
}

const fullProject = `version: "3.8"
x-node: &node
  build: .
  env_file: node.env
  working_dir: /srv
  user: "1000"
  restart: on-failure:3
  mem_limit: 1g
  depends_on: {db: {condition: service_healthy}, init: {condition: service_completed_successfully}}
services:
  node10:
    <<: *node
    command: --id 10 --format '{name} {id+1}'
    environment: {ID: 10, LEVEL: "${LEVEL:-info}", UNSET: null}
    networks: {raft: {ipv4_address: 10.5.0.20}}
    volumes: ["./data/10:/data", "./conf:/etc/store:ro", {type: tmpfs, target: /run}]
    ports: ["8010:8000", "127.0.0.1:9010:9000", "53:53/udp"]
    secrets: [token]
  node2:
    <<: *node
    entrypoint: [/bin/other]
    hostname: two
    container_name: raft-two
    environment: [ID=2, LEVEL=$LEVEL]
    networks: {raft: {aliases: [second], ipv4_address: 10.5.0.12}}
    extra_hosts: ["outside:host-gateway"]
    volumes: ["two:/data"]
    configs: [{source: banner, target: /etc/banner}]
    stop_signal: SIGINT
    stop_grace_period: 3s
  db:
    image: postgres:15
    healthcheck: {test: pg_isready, timeout: 2s}
    networks: [raft]
  init: {image: busybox, networks: [raft]}
  client:
    image: busybox
    deploy: {replicas: 2, restart_policy: {condition: any}}
    links: ["db:database"]
    networks: [raft]
  debug: {image: busybox, profiles: [tools]}
networks:
  raft: {ipam: {config: [{subnet: 10.5.0.0/24}]}}
volumes: {two: {}}
secrets: {token: {file: ./conf/token}}
configs: {banner: {content: "hello {name}"}}
`

func TestTranslation(t *testing.T) {
	inProject(t, "compose.yaml", fullProject, ".env", "LEVEL=debug\n", "node.env", "SHARED=yes\nID=0\n", "conf/token", "t")
	p := mustLoad(t, Options{})
	require.Empty(t, p.Notes)
	require.Equal(t, []string{"client-1", "client-2", "db", "init", "node2", "node10"}, p.Containers())
	text, err := p.ServerFile(Plan{Nodes: singles([]string{"node2", "node10"})})
	require.NoError(t, err)
	require.Equal(t, `name: shop
size: 2
env:
  LEVEL: debug
  SHARED: yes
workdir: /srv
user: "1000"
data: [/data]
depends_on:
  db: healthy
  init: completed
restart: "on-failure:3"
subnet: 10.5.0.0/24
nodes:
  n1:
    service: node2
    image: shop-node2
    command: [/bin/other]
    env:
      ID: "2"
    aliases: [node2.shop_raft, raft-two, raft-two.shop_raft, second, second.shop_raft,
      two.shop_raft]
    extra_hosts:
      outside: host-gateway
    files:
      - path: /etc/banner
        text: "hello {{name}}"
    hostnames: [two]
    ip: [10.5.0.12]
    stop_grace_period: 3s
    stop_signal: SIGINT
  n2:
    service: node10
    image: shop-node10
    command: [/store, --id, "10", --format, "{{name}} {open_brace}id+1}"]
    env:
      ID: "10"
    aliases: [node10.shop_raft, shop-node10-1, shop-node10-1.shop_raft, shop_node10_1,
      shop_node10_1.shop_raft]
    ip: [10.5.0.20]
    mounts: ["./conf:/etc/store:ro", "./conf/token:/run/secrets/token:ro"]
    ports: ["8010:8000"]
    tmpfs: [/run]
services:
  client-1:
    image: busybox
    aliases: [client, client.shop_raft, shop-client-1, shop-client-1.shop_raft, shop_client_1,
      shop_client_1.shop_raft]
    depends_on:
      db: started
    restart: always
  client-2:
    image: busybox
    aliases: [client, client.shop_raft, shop-client-2, shop-client-2.shop_raft, shop_client_2,
      shop_client_2.shop_raft]
    depends_on:
      db: started
    restart: always
  db:
    image: "postgres:15"
    aliases: [database, db.shop_raft, shop-db-1, shop-db-1.shop_raft, shop_db_1, shop_db_1.shop_raft]
    healthcheck:
      command: [/bin/sh, -c, pg_isready]
      interval: 5s
      retries: 4
      timeout: 2s
  init:
    image: busybox
    aliases: [init.shop_raft, shop-init-1, shop-init-1.shop_raft, shop_init_1, shop_init_1.shop_raft]
`, string(text))

	ten := derive(t, p, "node2", "node10").Layout.Main(2)
	require.Equal(t, []string{"/store", "--id", "10", "--format", "{name} {id+1}"},
		serverfile.ExpandAll(ten.Command, ten.Identity()), "text that looks like a placeholder stays as it is")
}

func TestSelection(t *testing.T) {
	inProject(t, "compose.yaml", `services:
  a: {image: x, profiles: [raft], depends_on: [monitor]}
  b: {image: x, profiles: [raft]}
  off: {image: x, profiles: [raft], scale: 0}
  monitor: {image: x, profiles: [raft], devices: [/dev/kmsg], env_file: missing.env}
  web: {image: x, profiles: [shop]}
`)
	p := mustLoad(t, Options{Profiles: []string{"raft"}, Skip: []string{"monitor"}})
	require.Equal(t, []string{"a", "b"}, p.Containers())
	require.Empty(t, derive(t, p, "a", "b").Layout.Main(1).DependsOn)
	require.Equal(t, []string{"shop"}, p.OtherProfiles())

	for want, o := range map[string]Options{
		"starts no service; add --profile with one of raft, shop": {},
		`no profile "rafts"; did you mean "raft"?`:                {Profiles: []string{"rafts"}},
		`no service "monitr"; did you mean "monitor"?`:            {Skip: []string{"monitr"}},
	} {
		o.Files = []string{"compose.yaml"}
		_, err := Load(t.Context(), o)
		require.ErrorContains(t, err, want)
	}
	t.Setenv("COMPOSE_PROFILES", "shop")
	require.Equal(t, []string{"web"}, mustLoad(t, Options{}).Containers())
}

func TestOverrideFiles(t *testing.T) {
	inProject(t, "docker-compose.yml", "services: {a: {image: x, environment: {A: base}}}",
		"docker-compose.override.yml", "services: {a: {environment: {A: override}}}")
	for want, files := range map[string][]string{
		"base": {"docker-compose.yml"}, "override": {"."},
	} {
		require.Equal(t, want, envOf(derive(t, mustLoad(t, Options{Files: files}), "a").Layout.Main(1), "A"))
	}
	_, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
	require.ErrorContains(t, err, "did you mean docker-compose.yml?")
}

func TestRefusals(t *testing.T) {
	for service, want := range map[string]string{
		"devices: [/dev/fuse]":                       "compose.yaml:5:5: services.b.devices is not supported",
		"pid: host":                                  "services.b.pid is not supported",
		"post_start: [{command: x}]":                 "services.b.post_start is not supported",
		"platform: linux/riscv64":                    "raftsim runs only " + abi.Native().Platform(),
		"network_mode: service:a":                    "network_mode is service:a, which is not supported",
		"network_mode: host":                         "only if all services have it",
		"sysctls: {net.ipv4.tcp_retries2: 3}":        "sysctls.net.ipv4.tcp_retries2 is not supported",
		"volumes: [/var/run/docker.sock:/d.sock]":    "cannot use a real socket",
		"volumes: [outside:/data]":                   "the external volume outside",
		"secrets: [gone]":                            "needs the file ./gone.txt",
		"networks: {default: {ipv6_address: '::2'}}": "hosts have only IPv4 addresses",
		"scale: 100":                                 "more than 99 containers",
		"volumes: [certs:/c]\n    depends_on: {a: {condition: service_completed_successfully}}": "is written by a",
	} {
		inProject(t, "compose.yaml", "services:\n  a: {image: x, volumes: [certs:/c]}\n  b:\n    image: x\n    "+service+
			"\nvolumes: {certs: {}, outside: {external: true}}\nsecrets: {gone: {file: gone.txt}}\n")
		_, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
		require.ErrorContains(t, err, want, service)
		require.ErrorContains(t, err, "--skip-services", service)
	}
}

func TestRefusedVolumes(t *testing.T) {
	for volumes, want := range map[string]string{
		"one:/a, same:/b":   "mounts one at both /a and /b",
		"./d:/a, ./d:/b:ro": "mounts ./d at both /a and /b",
		"nfs:/a":            "driver_opts are supported only for",
		"relative:/a":       "driver_opts are supported only for",
		"plugin:/a":         "whose driver rexray is not supported",
		"{type: volume, source: one, target: /a, volume: {subpath: s}}":          "has a subpath",
		"{type: bind, source: ./d, target: /a, bind: {create_host_path: false}}": "./d, which does not exist",
	} {
		inProject(t, "compose.yaml", "services: {a: {image: x, volumes: ["+volumes+`]}}
volumes:
  one: {name: shared}
  same: {name: shared}
  nfs: {driver_opts: {type: nfs, o: addr=files, device: ":/export"}}
  relative: {driver_opts: {type: none, o: bind, device: d}}
  plugin: {driver: rexray}
`)
		_, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
		require.ErrorContains(t, err, want, volumes)
	}
}

func TestAliasThatDependsOnTheNetworkIsRefused(t *testing.T) {
	inProject(t, "compose.yaml", `services:
  a: {image: x, networks: [one]}
  a-log: {image: x, networks: {one: {aliases: [log]}}}
  b-log: {image: x, networks: {two: {aliases: [log]}}}
networks: {one: {}, two: {}}
`)
	_, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
	require.ErrorContains(t, err, "services.a.networks decides which service the name log means")
}

func TestNotes(t *testing.T) {
	inProject(t, "compose.yaml", `x-raftsm: {}
services:
  a: {image: x, volumes: [logs:/logs], environment: {A: $RAFTSIM_TEST_UNSET}}
  b: {image: x, volumes: [logs:/logs]}
volumes: {logs: {}}
`)
	require.Equal(t, []string{
		`The "RAFTSIM_TEST_UNSET" variable is not set. Defaulting to a blank string.`,
		"x-raftsm is ignored; did you mean x-raftsim?", "each service has its own copy of the volume logs",
	}, mustLoad(t, Options{}).Notes)
}

func TestInvalidFiles(t *testing.T) {
	for text, want := range map[string]string{
		"":                                     "is not a compose file",
		"- a":                                  "is not a compose file",
		"services:\n  a:\n\timage: x":          "compose.yaml:3:1: YAML",
		"services:\n\u00a0 a: {image: x}":      "compose.yaml:2:1: YAML: a no-break space",
		"name: x\ncommand: [x]":                "looks like a server file; pass it to --server",
		"services: {a: {image: x, comand: y}}": "comand",
		"services: {a: {command: x}}":          "compose.yaml: service \"a\" has neither an image nor a build",
		"services: {}":                         "compose.yaml",
		"services: &s {a: *s}":                 "compose.yaml",
	} {
		inProject(t, "compose.yaml", text)
		_, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
		require.ErrorContains(t, err, want, text)
	}
}

func TestEncodings(t *testing.T) {
	const text = "\ufeffservices:\r\n  a:\r\n    image: x\r\n    env_file: a.env\r\n    environment: {B: $B}\r\n"
	var wide []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	for _, saved := range []string{text, string(wide)} {
		inProject(t, "compose.yaml", saved, "a.env", "\ufeffA=1\r\n", ".env", "\ufeffB=2\r\n")
		require.True(t, IsFile([]byte(saved)))
		a := derive(t, mustLoad(t, Options{}), "a").Layout.Main(1)
		require.Equal(t, "1 2", envOf(a, "A")+" "+envOf(a, "B"))
	}
	require.False(t, IsFile([]byte("name: x\nimage: y\nservices: {proxy: {command: [p]}}")))
}

func TestRawEnvFile(t *testing.T) {
	const text = "services:\n  a:\n    image: x\n    env_file: [{path: a.env, format: raw}]\n"
	t.Setenv("INHERITED", "outer")
	inProject(t, "compose.yaml", text, "a.env", "\ufeff# note\r\n\r\n  A=\"$B\" # x=y\r\nINHERITED\r\n")
	a := derive(t, mustLoad(t, Options{}), "a").Layout.Main(1)
	require.Equal(t, `"$B" # x=y`, envOf(a, "A"))
	require.Equal(t, "outer", envOf(a, "INHERITED"))

	inProject(t, "compose.yaml", text, "a.env", "A=1\nexport B=secret\n")
	_, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
	require.ErrorContains(t, err, "a.env:2: want NAME=VALUE")
	require.NotContains(t, err.Error(), "secret")
}

const threeServices = `services:
  a: {image: x, environment: {MODE: a, KEPT: a}, ports: ["1:7001"], x-raftsim: {args: [--bootstrap]}}
  b: {image: x, environment: {MODE: b}, ports: ["2:7002"]}
  c: {image: y, scale: 2}
`

func TestExtension(t *testing.T) {
	inProject(t, "compose.yaml", threeServices, "raftsim.yaml", `x-raftsim:
  name: mine
  nodes: [[b, c-2], [a, c-1]]
  env: {MODE: "test-{id}"}
  client: {http: {write: {url: "http://{ip}:{port}/{key}", body: "{value}"}}}
  skip_faults: [crash]
`)
	p := mustLoad(t, Options{Files: []string{"compose.yaml", "raftsim.yaml"}})
	require.Equal(t, [][]string{{"b", "c-2"}, {"a", "c-1"}}, p.Nodes())
	text, err := p.ServerFile(Plan{Nodes: p.Nodes(), Settings: map[string]any{"client": mapping{"raftd": "{ip}:1"}}})
	require.NoError(t, err)
	f, err := serverfile.Parse("derived.yaml", text)
	require.NoError(t, err)
	a := f.Layout.Named("a")
	require.Equal(t, "mine", f.Name.Text)
	require.Equal(t, "test-2 a", envOf(a, "MODE")+" "+envOf(a, "KEPT"))
	require.Equal(t, "--bootstrap", a.Args[0].Text)
	require.Equal(t, a.Node, f.Layout.Named("c-1").Node)
	require.Nil(t, f.Client.Raftd, "the user's client replaces a guessed one")
	require.Contains(t, f.Client.HTTP.Write.URL.Expand(a.Identity()), ":7001/")
	require.Len(t, f.SkipFaults, 1)
}

func TestExtensionErrorsPointAtTheComposeFile(t *testing.T) {
	for extension, want := range map[string]string{
		"x-raftsim:\n  log: {leader: x}\n  skip_fault: [crash]":   `compose.yaml:7:3: unknown key "skip_fault"`,
		"x-raftsim:\n  features:\n    - pre_vote\n    - prevote":  `compose.yaml:8:7: unknown feature "prevote"`,
		"x-raftsim:\n  client:\n    http:\n      write: {url: x}": "compose.yaml:8:15: expected a URL",
		"x-raftsim: {size: 3}":                                   "compose.yaml:5:13: size follows from the services",
		"x-raftsim: {nodes: [a, d]}":                             `compose.yaml:5:24: nodes: no service "d"`,
		"x-raftsim: {nodes: [a, a]}":                             "a is listed twice",
		"x-raftsim: {nodes: [[a, c]]}":                           "equally many replicas",
		"x-raftsim: {nodes: []}":                                 "nodes is empty",
		"x-raftsim: {nodes: [[]]}":                               "nodes is empty",
		"x-raftsim: [a]":                                         "compose.yaml:5:1: x-raftsim must be a mapping",
		"  d:\n    image: x\n    x-raftsim: {workdir: relative}": "compose.yaml:7:17: expected an absolute directory",
		"  d:\n    image: x\n    restart: sometimes":             "compose.yaml:7:5: restart: expected no, always",
	} {
		inProject(t, "compose.yaml", threeServices+extension)
		p, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
		if err == nil {
			err = withImages(p).CheckExtension()
		}
		require.ErrorContains(t, err, want, extension)
	}
}

func TestMissingImages(t *testing.T) {
	inProject(t, "my compose.yaml", `services:
  a: {build: ., image: store}
  b: {image: store}
  Web: {build: web}
  db: {image: "postgres:15"}
  extra: {build: ., profiles: [extra]}
`)
	t.Setenv("PATH", t.TempDir())
	p := mustLoad(t, Options{Files: []string{"my compose.yaml"}})
	require.EqualError(t, p.missingImages(p.services(), nil), `Docker does not have the images shop-web, store, postgres:15
add --build, or run:
    docker compose -f 'my compose.yaml' build Web a
raftsim pulls nothing; run:
    docker pull --platform `+abi.Native().Platform()+` postgres:15
if the nodes are in a profile, add --profile with one of extra`)
	require.ErrorContains(t, p.missingImages(p.services()[:1], []string{"old.tar"}),
		"in old.tar; save all of the project's images:\n    docker save -o images.tar postgres:15 shop-web store")
	require.ErrorContains(t, p.missingImages(p.services()[3:], nil), "add --skip-services db")
	require.ErrorContains(t, p.Build(t.Context(), new(strings.Builder)), "--build needs Docker Compose")
}

// FuzzLoad checks that no file makes the translation panic, and that a server file is valid unless there is an error.
func FuzzLoad(f *testing.F) {
	f.Add(fullProject)
	f.Add(threeServices + "x-raftsim: {nodes: [a, b], env: {A: b}, hosts: {p: {command: [x]}}, wire: none}")
	f.Fuzz(func(t *testing.T, text string) {
		if strings.Contains(text, "include") || strings.Contains(text, "extends") || strings.Contains(text, "/dev") {
			t.Skip("would read other files")
		}
		inProject(t, "compose.yaml", text, "node.env", "A=1", "conf/token", "t")
		p, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
		if err != nil || withImages(p).CheckExtension() != nil {
			return
		}
		if file, err := p.ServerFile(Plan{Nodes: singles(p.Containers()[:1])}); err == nil {
			_, err = serverfile.Parse("compose.yaml", file)
			require.NoError(t, err)
		}
	})
}
