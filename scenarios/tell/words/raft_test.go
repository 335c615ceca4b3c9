package words_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios/script"
	"raftsim/scenarios/tell/words"
)

// Whatever the checker says of an action that was not enabled has words of Raft. Its texts are read from its source, so that one that is new or
// altered is missed here.
func TestEveryActionHasWords(t *testing.T) {
	found := 0
	eachCall(t, "checker", func(file string, call *ast.CallExpr) {
		for _, detail := range detailsOf(call) {
			found++
			said, ok := words.Rule(detail)
			require.True(t, ok, "%s: there are no words for %q", file, detail)
			require.NotContains(t, said, "$")
			require.Regexp(t, `\((paper|dissertation) .*; \w+\)$`, said)
			require.NotEmpty(t, words.Right(detail), "%s: it is not said what Raft asks for in the place of %q", file, detail)
		}
	})
	require.Greater(t, found, 35)
}

// eachCall calls do for every call in the source of a package, which is named as in the repository.
func eachCall(t *testing.T, pkg string, do func(file string, call *ast.CallExpr)) {
	t.Helper()
	files, err := filepath.Glob("../../../" + pkg + "/*.go")
	require.NoError(t, err)
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		tree, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
		require.NoError(t, err)
		ast.Inspect(tree, func(n ast.Node) bool {
			if call, ok := n.(*ast.CallExpr); ok {
				do(file, call)
			}
			return true
		})
	}
}

// So does whatever else the checker takes for a violation: the sentence has what was seen, and there is one for what Raft asks for.
func TestEveryViolationHasWords(t *testing.T) {
	found := 0
	eachCall(t, "checker", func(file string, call *ast.CallExpr) {
		name, format := formatOf(call)
		if name != "violated" || format == "" || strings.HasSuffix(format, "is not enabled") || strings.HasPrefix(format, "%s %s: ") {
			return
		}
		detail := format
		for _, x := range [][2]string{
			{"took effect %s", "took effect at index 7"}, {"%s %s term", "%s voted for %s in term"}, {"%s its entry", "deleted its entry"}, {"holds %s", "holds term 7 and no vote"},
			{"found %s", "found term 7 and no vote"}, {"have on disk: %v%s", "have on disk: [n1]"}, {"voters %v", "voters [n1 n2 n3]"},
		} {
			detail = strings.Replace(detail, x[0], x[1], 1)
		}
		detail = filled(detail)
		found++
		says := words.Ending("", detail)
		for _, p := range script.Properties() {
			says = words.Ending(p, detail)
			require.NotEqual(t, words.Ending(p, "something else"), says, "%s: there are no words for %q", file, detail)
		}
		require.NotContains(t, says, "$")
		require.Regexp(t, `\((paper|dissertation) .*\)$`, says)
		require.NotEmpty(t, words.Right(detail), "%s: it is not said what Raft asks for in the place of %q", file, detail)
	})
	require.Greater(t, found, 50)
}

// What the shipped Raft promises beyond the paper has a reason, and that is said.
func TestEveryPromiseHasAReason(t *testing.T) {
	found := 0
	eachCall(t, "scenarios/watch", func(file string, call *ast.CallExpr) {
		if name, format := formatOf(call); name == "broken" && format != "" {
			found++
			detail := filled(format)
			require.NotEmpty(t, words.Right(detail), "%s: it is not said why %q is wrong", file, detail)
			require.NotContains(t, words.Ending(script.Promises, detail), "$")
		}
	})
	require.Greater(t, found, 12)
}

var verb = regexp.MustCompile(`%[sdv]`)

// detailsOf are examples of what a call of the checker says.
func detailsOf(call *ast.CallExpr) []string {
	name, format := formatOf(call)
	switch {
	case !strings.Contains(format, "%"):
		return nil
	case name == "notEnabled":
		format += ": Action is not enabled"
	case name == "misread":
		format += ": Action is not enabled"
		if strings.Contains(format, "when it was asked") {
			return []string{filled("%s tells %s to read at index %d " + format)}
		}
		return []string{filled("%s serves a read " + format)}
	case !strings.HasSuffix(format, "is not enabled") || name != "violated" || strings.HasPrefix(format, "%s %s"):
		return nil
	}
	return []string{filled(format)}
}

// filled has something in place of each verb that may stand there.
func filled(format string) string {
	format = strings.ReplaceAll(format, "%v of %v%s",
		"[n1] of [n1 n2], the voters before the change in progress")
	format = strings.ReplaceAll(format, "%v of %v", "[n1] of [n1 n2]")
	format = strings.ReplaceAll(format, "starts as %s", "starts as leader")
	format = strings.ReplaceAll(format, "in which it was %s", "in which it was follower")
	format = strings.ReplaceAll(format, "another %v", "another 10ms")
	return verb.ReplaceAllStringFunc(format, func(v string) string {
		if v == "%d" {
			return "7"
		}
		return "n1"
	})
}

func TestARuleIsToldInTheWordsOfRaft(t *testing.T) {
	said, ok := words.Rule("n2, leader of term 35, commits index 183, of term 34: AdvanceCommitIndex is not enabled")
	require.True(t, ok)
	require.Equal(t, "n2 commits an entry of an earlier term by counting replicas: entry 183 is of term 34, and n2 leads term 35 (paper §5.4.2; AdvanceCommitIndex)", said)
	_, ok = words.Rule("n1 and n2 both lead term 3")
	require.False(t, ok)
}

// formatOf is the name of what is called, and the last text with verbs that it is given.
func formatOf(call *ast.CallExpr) (name, format string) {
	if f, ok := call.Fun.(*ast.SelectorExpr); ok {
		name = f.Sel.Name
	}
	for _, a := range call.Args {
		if l, ok := a.(*ast.BasicLit); ok && l.Kind == token.STRING {
			text, _ := strconv.Unquote(l.Value)
			if strings.Contains(text, "%") {
				format = text
			}
		}
	}
	return name, format
}
