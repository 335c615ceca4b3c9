package serverclient

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire/record"
)

// requestsOf returns each guess as "METHOD PATH BODY".
func requestsOf(r *Routes) (requests []string) {
	for _, route := range r.Family() {
		for _, g := range route {
			write := g.client["http"].(object)["write"].(object)
			body, _ := write["body"].(string)
			path := strings.TrimPrefix(write["url"].(string), "http://"+address)
			requests = append(requests, strings.TrimSpace(fmt.Sprint(write["method"], " ", path, " ", body)))
		}
	}
	return requests
}

// routeSamples holds source text by the write that it describes.
func routeSamples() map[string]string {
	return map[string]string{
		`POST /draw {"stroke": "{value}", "clientId": "c{number}"}`: `
			app.post('/draw', async (req, res) => { const { stroke, clientId } = req.body; })`,
		`POST /bid {"amount": "{value}"}`: `
			@app.route("/bid", methods=["GET", "POST"])
			def bid(): amount = data.get("amount")`,
		`PUT /items/{key}/{value} {value}`: `@app.put("/items/<string:name>/<value>")`,
		`POST /book {"seat": {number}, "extra": {}, "tags": []}`: `
			mux.HandleFunc("POST /book", s.book)
			type bookRequest struct {
				Seat  int64           ` + "`json:\"seat\"`" + `
				Extra json.RawMessage ` + "`json:\"extra,omitempty\"`" + `
				Tags  []string        ` + "`json:\"tags\"`" + `
				TTL   int
			}`,
		`PUT /pairs/{key} {value}`:       `http.HandleFunc("/pairs/", s.pairs)`,
		`GET /store?k={value}&key={key}`: `r.GET("/store", func(c *gin.Context) { c.Query("k"); c.Query("key") })`,
		`POST /bank/v2/deposit {value}`:  `g := r.Group("/bank/v2")` + "\n" + `g.POST("/deposit", deposit)`,
		`POST /orders/{key} {value}`:     `@PostMapping("/orders/{id}")`,
		`POST /tx {"amount": {number}}`:  "class TxRequest(BaseModel):\n    amount: int\n\n@app.post(\"/tx\")",
		`POST /chat {"text": "{value}"}`: "struct ChatRequest {\n  pub text: String,\n}\n.route(\"/chat\", post(chat))",
		`POST /client-stroke {value}`:    "await axios.post(`${leader}/client-stroke`, stroke)",
	}
}

func sampleRoutes() *Routes {
	r := &Routes{}
	for _, text := range routeSamples() {
		r.Scan(text)
	}
	return r
}

func TestRoutesInSource(t *testing.T) {
	for want, text := range routeSamples() {
		var r Routes
		r.Scan(text)
		require.Contains(t, requestsOf(&r), want, text)
	}
}

func TestRoutesThatAreNotTried(t *testing.T) {
	var r Routes
	r.Scan(`
		app.post("/request-vote", f)
		app.post("/appendEntries", f)
		app.post("/admin/add", f)
		app.post("/crash", f)
		app.post("/cluster/join", f)
		app.get("/log", f)
		app.delete("/kv/:key", f)
		os.Open("/etc/passwd")`)
	r.AddSetting("--config=/etc/raft.yaml", nil)
	r.AddSetting("node1:7000", nil)
	require.Empty(t, requestsOf(&r))
}

func TestRequestsInTrafficComeFirst(t *testing.T) {
	r := sampleRoutes()
	body, err := record.ParseJSON([]byte(`{"op": "PUT {x}", "key": "a", "seq": 4, "at": [1, true, null]}`))
	require.NoError(t, err)
	r.AddRequest("/odd?x=1", body, []string{"x", "unrelated"})
	require.Equal(t, `POST /odd {"op": "PUT {{x}}", "key": "{key}", "seq": {number}, "at": [1, true, null]}`,
		requestsOf(r)[0])
}

func TestRequestsWithSecretsAreDropped(t *testing.T) {
	for _, request := range []string{
		`/put {"token": "t", "key": "a"}`, `/put {"a": [{"b": {"dbPassword": "p"}}]}`, `/put {"API_KEY": "k"}`,
		`/put {"a": ["Basic s3 cr3t"]}`, `/put {"s3 cr3t": true}`, `/put {"pin": 123}`,
		`/s3%20cr3t/put {"key": "a"}`, `/123/put {"key": "a"}`,
	} {
		path, text, _ := strings.Cut(request, " ")
		body, err := record.ParseJSON([]byte(text))
		require.NoError(t, err)
		var r Routes
		r.AddRequest(path, body, []string{"s3 cr3t", "123"})
		require.Empty(t, requestsOf(&r), request)
	}
}

func TestSettingsWithPrivateValuesAreDropped(t *testing.T) {
	for setting, private := range map[string]string{
		"/t0ken/put": "/t0ken/put", "--route=/t0ken/put": "t0ken", "--path=/t0ken/put": "--path=/t0ken/put",
	} {
		var r Routes
		r.AddSetting(setting, []string{private})
		require.Empty(t, requestsOf(&r), setting)
		r.AddSetting(setting, []string{"unrelated"})
		require.NotEmpty(t, requestsOf(&r), setting)
	}
}

// FuzzRoutes checks that every guess is a valid client, whatever the source.
func FuzzRoutes(f *testing.F) {
	for _, text := range routeSamples() {
		f.Add(text)
	}
	f.Add(`app.post("/a{b}/c}{id}")`)
	f.Fuzz(func(t *testing.T, text string) {
		var r Routes
		r.Scan(text)
		r.AddSetting(text, nil)
		for _, route := range r.Family() {
			_, err := serverfile.Parse("g", []byte("{name: g, size: 1, command: [g], port: 1, client: "+route[0].JSON()+"}"))
			require.NoError(t, err)
		}
	})
}
