package full_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/recall"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/testcache"
	"raftsim/internal/util/tier"
	"raftsim/raft/server/port"
)

// TestDocumentsSayWhatWorks runs the examples of every Markdown page. Each page is a subtest, named after its path:
//
//	go test ./internal/cli/full -run TestDocumentsSayWhatWorks/docs/fuzzing.md
//
// Every line of a fenced "sh" block is run, and every "go" block is run as a program, or else compiled as a test. A
// line that ends in a backslash continues on the next one. Comments above a block say more:
//
//	<!-- file: my.yaml -->         the block is this file
//	<!-- exit: 1 -->               its last line must end with this code instead of 0
//	<!-- script -->                its lines run in one shell, with free ports in place of 127.0.0.1:71NN
//	<!-- needs: etcd --version --> TestServerExamples runs it, if that command succeeds
//	<!-- not run: why -->          it is left out
//	<!-- written: my.yaml -->      the block is the content of this file, which commands above have written
//	<!-- output -->                the block is the output of the block above; a line "..." stands for any lines
//
// raftsim and raftd are built from this checkout, which ../raftsim stands for. Runs without seeds get two, and a
// campaign with --time gets two runs. Go commands run in the checkout until a page has made a module of its own, or has
// changed to an example, which is then copied. The subtests of TestScenarios find the files that the page has saved
// under scenarios/. After "git apply FILE", the page's commands are built with that patch.
func TestDocumentsSayWhatWorks(t *testing.T) {
	tier.Require(t, tier.CI)
	checkDocuments(t, "raftsim/cmd/...", func(_ *testing.T, b block) bool { return !b.has("needs") })
}

// TestServerExamples runs the examples that need a real server, with one seed each.
func TestServerExamples(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	checkDocuments(t, "raftsim/cmd/raftsim", func(t *testing.T, b block) bool {
		if b.has("needs") {
			nativetest.Require(t, strings.Fields(b.marks["needs"])...)
		}
		return b.has("needs") || b.has("file")
	})
}

// checkDocuments builds the programs, and checks the selected blocks of every page.
func checkDocuments(t *testing.T, programs string, selected func(*testing.T, block) bool) {
	root, names := documents(t)
	require.NoError(t, testcache.DependOnModule())
	bin := t.TempDir()
	out, err := exec.Command("go", "build", "-pgo=off", "-o", bin, programs).CombinedOutput()
	require.NoError(t, err, "%s", out)
	ran, skipped := 0, false
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			defer func() { skipped = skipped || t.Skipped() }()
			text, err := os.ReadFile(filepath.Join(root, name))
			require.NoError(t, err)
			blocks, err := readBlocks(string(text))
			require.NoError(t, err)
			// The directory is within the checkout, because mutants are built from it.
			dir, err := os.MkdirTemp(root, ".reader-")
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, os.RemoveAll(dir)) })
			require.NoError(t, os.Mkdir(filepath.Join(dir, "scenarios"), 0o777))
			t.Setenv(recall.Variable, t.TempDir())
			d := &document{name: name, root: root, bin: bin, dir: dir, ports: map[string]string{}}
			for _, b := range blocks {
				if selected(t, b) {
					d.check(t, b)
				}
			}
			ran += d.ran
		})
	}
	if !t.Failed() && !skipped {
		require.NotZero(t, ran, "nothing was run")
	}
}

// documents returns the checkout's directory and the paths of its Markdown pages.
func documents(t *testing.T) (root string, names []string) {
	root, names = checkoutFiles(t)
	return root, slices.DeleteFunc(names, func(name string) bool { return path.Ext(name) != ".md" })
}

// checkoutFiles lists the checkout without its build output and hidden directories, except for .ci and .github.
func checkoutFiles(t *testing.T) (root string, names []string) {
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	err = fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == "." || name == ".ci" || name == ".github":
			return err
		case entry.IsDir() && (name == "bin" || strings.HasPrefix(entry.Name(), ".")):
			return fs.SkipDir
		case entry.Type().IsRegular():
			names = append(names, name)
		}
		return nil
	})
	require.NoError(t, err)
	return root, names
}

var pageMention = regexp.MustCompile(`(?:^|[^\w/])(docs/[\w/-]+\.md)(?:#([\w-]+))?`)

// TestMentionsOfPagesResolve covers help texts, messages, comments and scripts.
func TestMentionsOfPagesResolve(t *testing.T) {
	root, names := checkoutFiles(t)
	mentions := 0
	for _, name := range names {
		if !slices.Contains([]string{".go", ".md", ".txt", ".yaml", ".yml", ""}, path.Ext(name)) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(root, name))
		require.NoError(t, err)
		if !bytes.Contains(text, []byte("docs/")) {
			continue
		}
		for _, m := range pageMention.FindAllStringSubmatch(string(text), -1) {
			mentions++
			assertResolves(t, name, filepath.Join(root, m[1]), m[2])
		}
	}
	require.Greater(t, mentions, 30)
}

// assertResolves checks that a file exists and, unless heading is "", has that anchor.
func assertResolves(t *testing.T, from, target, heading string) {
	if _, err := os.Stat(target); err != nil {
		t.Errorf("%s: %v", from, err)
		return
	}
	if heading == "" {
		return
	}
	text, err := os.ReadFile(target)
	require.NoError(t, err)
	if !slices.Contains(anchors(string(text)), heading) {
		t.Errorf("%s: %s has no heading #%s", from, target, heading)
	}
}

func TestReadmeShowsTheExampleScenario(t *testing.T) {
	readme, err := os.ReadFile("../../../README.md")
	require.NoError(t, err)
	example, err := os.ReadFile("../../../examples/scenario/outage.yaml")
	require.NoError(t, err)
	require.Contains(t, string(readme), "```yaml\n"+string(example)+"```\n")
}

func TestFigure2TableNamesExistingFunctions(t *testing.T) {
	page, err := os.ReadFile("../../../docs/built-in-raft.md")
	require.NoError(t, err)
	rows := regexp.MustCompile("(?m)\\| `([\\w`, ]+)` \\| `(\\S+\\.go)` \\|$").FindAllStringSubmatch(string(page), -1)
	require.Greater(t, len(rows), 20)
	var stale []error
	for _, row := range rows {
		source, err := os.ReadFile(filepath.Join("../../../raft", row[2]))
		stale = append(stale, err)
		for name := range strings.SplitSeq(row[1], "`, `") {
			if !bytes.Contains(source, []byte(") "+name+"(")) {
				stale = append(stale, fmt.Errorf("docs/built-in-raft.md: raft/%s has no method %s", row[2], name))
			}
		}
	}
	tier.FailFrom(t, tier.CI, errors.Join(stale...))
}

var link = regexp.MustCompile(`\]\(([^)\s]+)\)`)

// A link to a file or a heading of this checkout leads somewhere.
func TestLinksOfTheDocuments(t *testing.T) {
	root, names := documents(t)
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(root, name))
		require.NoError(t, err)
		for _, m := range link.FindAllStringSubmatch(string(text), -1) {
			file, heading, _ := strings.Cut(m[1], "#")
			if strings.Contains(file, "://") {
				continue
			}
			target := filepath.Join(root, filepath.Dir(name), file)
			if file == "" {
				target = filepath.Join(root, name)
			}
			assertResolves(t, name, target, heading)
		}
	}
}

var notInAnchors = regexp.MustCompile(`[^\p{L}\p{N}_ -]`)

// anchors returns what a link to each heading of a Markdown text ends in.
func anchors(text string) []string {
	var all []string
	for line := range strings.Lines(text) {
		if title, ok := strings.CutPrefix(strings.TrimLeft(line, "#"), " "); ok && strings.HasPrefix(line, "#") {
			title = notInAnchors.ReplaceAllString(strings.ToLower(strings.TrimSpace(title)), "")
			all = append(all, strings.ReplaceAll(title, " ", "-"))
		}
	}
	return all
}

func TestBlocksOfADocument(t *testing.T) {
	blocks, err := readBlocks("Text.\n\n<!-- exit: 1 -->\n```sh\na\nb\n```\n\n<!-- output -->\n```\nx\n```\n")
	require.NoError(t, err)
	require.Equal(t, []block{
		{line: 4, language: "sh", marks: map[string]string{"exit": "1"}, text: "a\nb\n"},
		{line: 10, marks: map[string]string{"output": ""}, text: "x\n"},
	}, blocks)

	for text, says := range map[string]string{
		"```sh\na\n":                     "line 1: the block does not end",
		"<!-- ecit: 1 -->\n```sh\n```\n": `line 1: there is no mark "ecit"`,
		"<!-- exit: 1 -->\nText.\n":      "line 1: no block follows the mark",
		"<!-- not run -->\n```sh\n```\n": "line 1: say why",
	} {
		_, err := readBlocks(text)
		require.ErrorContains(t, err, says, text)
	}
}

func TestShownOutput(t *testing.T) {
	got := "seed 1  pass\nseed 2  violation\nseed 3  pass\n"
	require.True(t, shows(got, got))
	require.True(t, shows("...\nseed 2 violation\n...\n", got), "blanks and elided lines do not matter")
	require.True(t, shows("seed 1 pass\n...\n", got))
	require.False(t, shows("seed 1 pass\n", got), "what follows was not elided")
	require.False(t, shows("seed 2 violation\n...\n", got), "what comes before was not elided")
	require.False(t, shows("...\nseed 2 pass\n...\n", got))
	require.False(t, shows("...\nseed 3 pass\nseed 2 violation\n...\n", got), "the order matters")
}

// document is one that is being checked.
type document struct {
	name, root, bin, dir string
	printed              string // by the last block that was run
	ran                  int
	// ports holds the free address that stands for each of the page's.
	ports map[string]string
}

func (d *document) check(t *testing.T, b block) {
	where := fmt.Sprintf("%s:%d", d.name, b.line)
	if _, ok := b.marks["not run"]; ok {
		return
	}
	if name, ok := b.marks["file"]; ok {
		path := filepath.Join(d.dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o777), where)
		require.NoError(t, os.WriteFile(path, []byte(b.text), 0o666), where)
		return
	}
	if name, ok := b.marks["written"]; ok {
		text, err := os.ReadFile(filepath.Join(d.dir, name))
		require.NoError(t, err, where)
		require.Equal(t, string(text), b.text, "%s: this is not what %s holds", where, name)
		return
	}
	if _, ok := b.marks["output"]; ok {
		require.True(t, shows(b.text, d.printed), "%s: this is not what is printed, which is:\n%s", where, d.printed)
		return
	}
	if b.has("script") {
		d.script(t, where, b.text)
		return
	}
	switch b.language {
	case "sh":
		d.printed = ""
		lines := strings.Split(strings.TrimSpace(strings.ReplaceAll(b.text, "\\\n", " ")), "\n")
		for i, line := range lines {
			code := "0"
			if want, ok := b.marks["exit"]; ok && i == len(lines)-1 {
				code = want
			}
			if example, ok := strings.CutPrefix(line, "cd examples/"); ok {
				d.enterExample(t, example)
				continue
			}
			if b.has("needs") {
				line, code = withOneSeed(line, code)
			}
			d.command(t, where, line, code)
		}
	case "go":
		name, command := "line%d.go", "go run "
		if !strings.Contains(b.text, "package main\n") { // such a test needs the reader's own edit to pass
			name, command = "line%d_test.go", "go vet "
		}
		file := filepath.Join(d.dir, fmt.Sprintf(name, b.line))
		require.NoError(t, os.WriteFile(file, []byte(b.text), 0o666))
		d.printed = ""
		d.command(t, where, command+file, "0")
	}
}

// editCheckout applies a patch to copies of the checkout's files, which the page's later builds use as an overlay.
func (d *document) editCheckout(t *testing.T, patch string) {
	patch = filepath.Join(d.dir, patch)
	text, err := os.ReadFile(patch)
	require.NoError(t, err)
	copies, replace := t.TempDir(), map[string]string{}
	for _, m := range regexp.MustCompile(`(?m)^--- a/(.+)$`).FindAllStringSubmatch(string(text), -1) {
		original, copied := filepath.Join(d.root, m[1]), filepath.Join(copies, m[1])
		source, err := os.ReadFile(original)
		require.NoError(t, err)
		require.NoError(t, os.MkdirAll(filepath.Dir(copied), 0o777))
		require.NoError(t, os.WriteFile(copied, source, 0o666))
		replace[original] = copied
	}
	out, err := exec.Command("git", "-C", copies, "apply", patch).CombinedOutput()
	require.NoError(t, err, "%s", out)
	overlay := filepath.Join(copies, "overlay.json")
	text, err = json.Marshal(map[string]any{"Replace": replace})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(overlay, text, 0o666))
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -overlay="+overlay)
	d.bin = t.TempDir()
	out, err = exec.Command("go", "build", "-pgo=off", "-o", d.bin, "raftsim/cmd/raftsim").CombinedOutput()
	require.NoError(t, err, "%s", out)
}

// withOneSeed shortens a command that runs real servers, and returns it with its acceptable exit codes.
func withOneSeed(line, code string) (string, string) {
	const either = "0 1" // only some seeds show a server's bug, and which ones depends on the machine
	switch {
	case !strings.HasPrefix(line, "raftsim "):
		return line, code
	case seedRange.MatchString(line):
		return seedRange.ReplaceAllString(line, "--seed 1"), either
	case campaignTime.MatchString(line):
		return campaignTime.ReplaceAllString(line, "$1 --count 1"), either
	case !sweep.MatchString(line) || strings.Contains(line, "--seed"):
		return line, code
	case strings.Contains(line, "--build"):
		return line + " cases/log-inconsistency --seed 1", code // .ci/example has the whole default run
	}
	return line + " --seed 1", code
}

// enterExample continues in a copy of a compose example, whose image gets a tag of its own.
func (d *document) enterExample(t *testing.T, name string) {
	d.dir = filepath.Join(d.dir, name)
	require.NoError(t, os.CopyFS(d.dir, os.DirFS(filepath.Join(d.root, "examples", name))))
	file, image := filepath.Join(d.dir, "compose.yaml"), fmt.Sprint("kv-example:docs-", os.Getpid())
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, bytes.ReplaceAll(text, []byte("kv-example"), []byte(image)), 0o666))
	t.Cleanup(func() { require.NoError(t, exec.Command("docker", "image", "rm", image).Run()) })
}

// passing is what tells a waiting reader that something goes on. How much of it there is depends on the machine.
var passing = regexp.MustCompile(`(?m)^(.* … [0-9]+m?[0-9]*s|[0-9]+ of [0-9]+ runs(, [0-9]+ failed)?` +
	`(, about [0-9]+ [a-z]+ left[a-z ]*)?(: [a-z0-9-]+|: \S+ seed [0-9]+( for \S+)?)?)\n`)

var (
	sweep        = regexp.MustCompile(`^raftsim run\b`)
	seedRange    = regexp.MustCompile(`--seeds \S+`)
	campaignTime = regexp.MustCompile(`^(raftsim fuzz.*) --time \w+`)
	scenarioTest = regexp.MustCompile(`^go test \./scenarios -run (TestScenarios/\S+)`)
	localAddress = regexp.MustCompile(`127\.0\.0\.1:71\d\d`)
)

// script runs a block in one shell, which stops at the first error and then ends its background jobs.
func (d *document) script(t *testing.T, where, text string) {
	free := d.ports
	text = localAddress.ReplaceAllStringFunc(text, func(address string) string {
		if free[address] == "" {
			reserved, release, err := port.Reserve()
			require.NoError(t, err)
			t.Cleanup(release)
			free[address] = reserved
		}
		return free[address]
	})
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-ec", "trap 'jobs -pr | xargs -r kill' EXIT\n"+text)
	cmd.Dir, cmd.Env, cmd.WaitDelay = d.dir, append(os.Environ(), d.path()), time.Minute
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s\n%s", where, out)
	d.printed = string(out)
	d.ran++
}

// path returns the setting of PATH for the page's commands. Debian has nats-server in /usr/sbin.
func (d *document) path() string {
	return "PATH=" + strings.Join([]string{d.bin, os.Getenv("PATH"), "/usr/sbin"}, string(os.PathListSeparator))
}

// command runs one line of a block, and records its output. codes lists the acceptable exit codes.
func (d *document) command(t *testing.T, where, line, codes string) {
	line, _, _ = strings.Cut(line, "  #")
	line = strings.TrimSpace(strings.TrimPrefix(line, "$ "))
	if patch, ok := strings.CutPrefix(line, "git apply "); ok {
		d.editCheckout(t, patch)
		return
	}
	line = strings.Replace(line, "go run ./cmd/raftsim", "raftsim", 1)
	if line != "raftsim run" && !strings.Contains(line, "--seed") {
		line = sweep.ReplaceAllString(line, "raftsim run --seeds 1..2")
	}
	line = campaignTime.ReplaceAllString(line, "$1 --count 2")
	line = strings.Replace(line, "../raftsim", d.root, 1)
	line = strings.Replace(line, "raftsim run internal/", "raftsim run "+d.root+"/internal/", 1)
	line = strings.Replace(line, " examples/scenario/", " "+d.root+"/examples/scenario/", 1)
	line = strings.Replace(line, " examples/goals", " "+d.root+"/examples/goals", 1)
	if strings.HasSuffix(line, " scenarios/") { // a clone has that directory
		require.NoError(t, os.MkdirAll(filepath.Join(d.dir, "scenarios"), 0o777))
	}
	scenario := scenarioTest.FindStringSubmatch(line)
	if scenario != nil {
		line += fmt.Sprintf(" -v -exec 'env -C %s/scenarios'", d.dir)
	}
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir = d.dir
	switch word, _, _ := strings.Cut(line, " "); word {
	case "raftsim", "raftsim-etcd", "raftd", "cat", "cp", "grep", "gofmt", "mv", "sed", "echo", "export", "patch",
		"GOOS=wasip1", "GOOS=linux", "RAFTSIM_ENV=LOG_LEVEL":
	case "go":
		if _, err := os.Stat(filepath.Join(d.dir, "go.mod")); err == nil || strings.HasPrefix(line, "go mod init") {
			cmd.Env = append(os.Environ(), "GOFLAGS=-pgo=off") // that of CI lets nobody change go.mod
		} else {
			cmd.Dir = d.root
		}
		if strings.HasPrefix(line, "go test") && !strings.Contains(line, "-seed") {
			line = strings.Replace(line, "go test", "go test -short", 1)
			cmd.Args[2] = line
		}
	default:
		t.Fatalf("%s: it is not known how to run %q: write <!-- not run: why --> above the block", where, line)
	}
	if cmd.Env == nil {
		cmd.Env = os.Environ()
	}
	cmd.Env = append(cmd.Env, d.path(), "NO_COLOR=1", "GOBIN="+d.bin)
	var both strings.Builder
	cmd.Stdout, cmd.Stderr = &both, &both
	err := cmd.Run()
	require.NotNil(t, cmd.ProcessState, "%s: %s: %v", where, line, err)
	require.Contains(t, strings.Fields(codes), fmt.Sprint(cmd.ProcessState.ExitCode()),
		"%s: exit code of %s\n%s", where, line, both.String())
	if scenario != nil { // go test also passes if -run selects nothing
		require.Contains(t, both.String(), "=== RUN   "+scenario[1], where)
	}
	t.Logf("%.1f CPU s: %s", (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), line)
	d.printed += passing.ReplaceAllString(earlyFailure.ReplaceAllString(both.String(), ""), "")
	d.ran++
}

// earlyFailure matches the notice that a command prints only if it takes long, and so only on a slow machine.
var earlyFailure = regexp.MustCompile(`(?m)^a run has failed: .*\n(  replay: .*\n)?`)

// shows says whether a shown text is the printed one, but for blanks within lines and for what "..." leaves out.
func shows(shown, printed string) bool {
	var pattern strings.Builder
	pattern.WriteString(`\A`)
	for line := range strings.Lines(shown) {
		if line = strings.Join(strings.Fields(line), " "); line == "..." {
			pattern.WriteString(`(?:.*\n)*?`)
		} else {
			pattern.WriteString(regexp.QuoteMeta(line) + `\n`)
		}
	}
	pattern.WriteString(`\z`)
	var plain strings.Builder
	for line := range strings.Lines(printed) {
		plain.WriteString(strings.Join(strings.Fields(line), " ") + "\n")
	}
	return regexp.MustCompile(pattern.String()).MatchString(plain.String())
}

// block is a fenced block of a document, with the marks above it.
type block struct {
	line     int // of the fence
	language string
	marks    map[string]string
	text     string
}

func (b block) has(mark string) bool {
	_, ok := b.marks[mark]
	return ok
}

var mark = regexp.MustCompile(`^<!-- ([a-z ]+?)(?:: (.+))? -->$`)

// readBlocks finds the fenced blocks of a Markdown text.
func readBlocks(text string) ([]block, error) {
	var all []block
	var marks map[string]string
	marked := 0
	lines := strings.Split(text, "\n")
	for i := 0; i < len(lines); i++ {
		line := lines[i]
		if m := mark.FindStringSubmatch(line); m != nil {
			switch m[1] {
			case "generated", "end": // tables that go generate writes
				continue
			case "file", "exit", "output", "written", "script", "needs":
			case "not run":
				if m[2] == "" {
					return nil, fmt.Errorf("line %d: say why it is not run", i+1)
				}
			default:
				return nil, fmt.Errorf("line %d: there is no mark %q", i+1, m[1])
			}
			if marks == nil {
				marks = map[string]string{}
			}
			marks[m[1]] = m[2]
			marked = i + 1
			continue
		}
		language, fence := strings.CutPrefix(line, "```")
		if !fence {
			if marks != nil && strings.TrimSpace(line) != "" {
				return nil, fmt.Errorf("line %d: no block follows the mark", marked)
			}
			continue
		}
		b := block{line: i + 1, language: language, marks: marks}
		marks = nil
		for i++; i < len(lines) && lines[i] != "```"; i++ {
			b.text += lines[i] + "\n"
		}
		if i == len(lines) {
			return nil, fmt.Errorf("line %d: the block does not end", b.line)
		}
		all = append(all, b)
	}
	return all, nil
}
