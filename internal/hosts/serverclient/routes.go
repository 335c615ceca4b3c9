package serverclient

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/util/lists"
)

// A project's source shows its HTTP routes, and the fields of its requests. Patterns that hold across languages and
// frameworks find candidates. Many are wrong, which costs little, because each is tried before it is used.

const (
	maxRoutes = 60
	// maxBodies bounds the request types that are tried on each route.
	maxBodies = 8
	// handlerSize is the length of text after a route that is taken for its handler, and lineSize bounds its own line.
	handlerSize, lineSize = 1500, 160
)

// Routes collects the possible writes in a project's source. The zero value is empty.
type Routes struct {
	routes []route
	// all also holds the routes that are no writes, and api what the Go files declare.
	all     []route
	api     goAPI
	members memberAPI
	// prefixes are paths under which routers are mounted, and bodies the JSON of types that may be requests.
	prefixes []string
	bodies   []string
}

type route struct {
	// method is empty if the source does not show it. body is JSON, or empty.
	method, path, query, body string
	// rank is lower for a likelier write.
	rank int
}

var (
	// pathLiteral matches "/kv/{key}", "POST /put" and `${leader}/submit`.
	pathLiteral = regexp.MustCompile(
		`["'\x60](?:([A-Z]{3,6}) +)?(?:\$?\{[\w.]+\}|%[sv])?(/[A-Za-z:{<*][\w/{}<>:.*-]*)["'\x60?]`)
	// methodWord matches app.post(, @PutMapping, methods=["POST"] and http.MethodPost.
	methodWord  = regexp.MustCompile(`(?i)(?:\b|method|map|http)(post|put|patch|get|delete)(?:\b|mapping)`)
	routingWord = regexp.MustCompile(`(?i)handle|route|mapping|path|context|endpoint|url`)
	prefixWord  = regexp.MustCompile(`(?i)group|prefix|\.use\(|mount|nest\(|scope\(|requestmapping|\.route\(.*func`)
	// assignee and receiver match the variables in `shelf := api.Group(` and in `shelf.PUT(`.
	assignee  = regexp.MustCompile(`(\w+) *:?= `)
	receiver  = regexp.MustCompile(`(\w+)\.\w+\( *$`)
	parameter = regexp.MustCompile(`^[:{<*]`)
)

// Scan adds the routes and request types in the text of a source file.
func (r *Routes) Scan(text string) {
	matches := pathLiteral.FindAllStringSubmatchIndex(text, -1)
	groups := map[string]string{} // the path of each variable that holds a group of routes
	for i, m := range matches {
		before := text[max(0, m[0]-lineSize):m[0]]
		after, _, _ := strings.Cut(text[m[1]:min(len(text), m[1]+lineSize)], "\n")
		before = before[strings.LastIndexByte(before, '\n')+1:]
		end := min(len(text), m[1]+handlerSize)
		if i+1 < len(matches) {
			end = min(end, matches[i+1][0])
		}
		found := route{path: text[m[4]:m[5]]}
		if m[2] >= 0 {
			found.method = text[m[2]:m[3]]
		} else {
			found.method = methodIn(before + " " + after)
		}
		if parent := receiver.FindStringSubmatch(before); parent != nil {
			found.path = groups[parent[1]] + found.path
		}
		isGroup := prefixWord.MatchString(before + after)
		if isGroup {
			r.prefixes = addOnce(r.prefixes, found.path)
		}
		if variable := assignee.FindStringSubmatch(before); isGroup && variable != nil {
			groups[variable[1]] = strings.TrimSuffix(found.path, "/")
		}
		r.members.addRoute(found, text[m[1]:end])
		if found.method != "" || routingWord.MatchString(before) {
			found.query, found.body = handlerFields(text[m[1]:end])
			r.add(found)
			if hasWord(found.path, clusterWords) < 0 && len(r.all) < maxRoutes {
				r.all = addOnce(r.all, found)
			}
		}
	}
	r.api.scan(text)
	r.members.scan(text)
	r.bodies = lists.AppendNew(r.bodies, requestTypes(text)...)
}

// methodIn returns the first method on a line that may write, or else the first other one, or "".
func methodIn(line string) (method string) {
	for _, m := range methodWord.FindAllStringSubmatch(line, -1) {
		word := strings.ToUpper(m[1])
		if word != "GET" && word != "DELETE" {
			return word
		}
		method = cmp.Or(method, word)
	}
	return method
}

// AddSetting adds an environment variable's value or an argument, if it may be a route. A guess is cached and printed,
// so it drops a route that has one of the private values.
func (r *Routes) AddSetting(text string, private []string) {
	if _, value, isFlag := strings.Cut(text, "="); isFlag {
		text = value
	}
	m := pathLiteral.FindStringSubmatch(`"` + text + `"`)
	if m != nil && m[2] == text && !settingReveals(text, private) {
		r.add(route{path: text, rank: 1})
	}
}

// add keeps a route unless its name says that it reads, belongs to Raft, or would disturb the cluster.
func (r *Routes) add(found route) {
	segments := slices.DeleteFunc(strings.Split(found.path, "/"), func(s string) bool {
		return s == "" || parameter.MatchString(s)
	})
	last := "" // an earlier word may be a mere prefix, as in /node/put
	if len(segments) > 0 {
		last = segments[len(segments)-1]
	}
	writes := hasWord(last, writeVerbs) >= 0
	switch {
	case strings.Contains(last, "."), found.method == "DELETE", found.method == "GET" && !writes:
		return
	case hasWord(last, otherWords) >= 0, hasWord(found.path, disruptiveWords) >= 0:
		return
	case found.method == "":
		found.rank += 2
	}
	if !writes {
		found.rank++
	}
	if !slices.Contains(r.routes, found) {
		r.routes = append(r.routes, found)
	}
}

// mounts returns the paths below which the routes may lie.
func (r *Routes) mounts() []string {
	mounts := []string{""}
	for _, prefix := range r.prefixes[:min(len(r.prefixes), 4)] {
		mounts = append(mounts, strings.TrimSuffix(prefix, "/"))
	}
	return mounts
}

// mounted returns a path below a prefix, unless it has that prefix already or is a part of it.
func mounted(prefix, path string) string {
	if strings.HasPrefix(path+"/", prefix+"/") || strings.HasPrefix(prefix, path+"/") {
		return path
	}
	return prefix + path
}

// LikelyProtocol returns the key of the client that the source suggests for a port that has answered nothing, or "".
func (r *Routes) LikelyProtocol() string {
	switch {
	case r.api.transports != nil:
		return "rpc"
	case r.api.readsGob:
		return "gob"
	}
	return ""
}

// Family returns the guesses for the routes, the likeliest first.
func (r *Routes) Family() Family {
	routes := slices.Clone(r.routes)
	slices.SortStableFunc(routes, func(a, b route) int { return cmp.Compare(a.rank, b.rank) })
	var family Family
	seen := map[string]bool{}
	for _, prefix := range r.mounts() {
		for _, found := range routes[:min(len(routes), maxRoutes)] {
			bodies := slices.Concat([]string{found.body}, r.bodies[:min(len(r.bodies), maxBodies)], usualBodies())
			bodies = slices.DeleteFunc(bodies, func(body string) bool { return body == "" })
			if found.method == "GET" {
				found.query = cmp.Or(found.query, pairQuery)
			}
			methods := cmp.Or(found.method, "POST PUT")
			if found.method == "" && found.query != "" {
				methods += " GET"
			}
			for _, path := range fillPath(mounted(prefix, found.path)) {
				for method := range strings.FieldsSeq(methods) {
					route := httpRoute(method, path+found.query, bodies...)
					if method == "GET" {
						route = httpRoute(method, path+found.query, "")
					} else if found.query == "" {
						route = append(route, httpRoute(method, path+pairQuery, "")...)
					}
					if first := route[0].JSON(); !seen[first] {
						seen[first], family = true, append(family, route)
					}
				}
			}
		}
	}
	return family
}

func usualBodies() []string {
	return []string{
		pairBody, `{"command": "` + commands()[0] + `"}`, `{"command": "` + strings.ToLower(commands()[0]) + `"}`,
		`{"data": {"value": "{value}"}}`, "{value}",
	}
}

// fillPath replaces the parameters of a route by placeholders. A route that ends with a slash may take a key.
func fillPath(path string) []string {
	segments := strings.Split(path, "/")
	for i, s := range segments {
		if parameter.MatchString(s) && hasWord(s, "value val") >= 0 {
			segments[i] = "{value}"
		} else if parameter.MatchString(s) {
			segments[i] = "{key}"
		} else if before, _, found := strings.Cut(s, "{"); found {
			segments[i] = before + "{key}"
		}
	}
	path = strings.Join(segments, "/")
	if strings.HasSuffix(path, "/") {
		return []string{path + "{key}", path}
	}
	return []string{path}
}
