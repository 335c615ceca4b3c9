package recall

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/retest"
	"raftsim/scenarios/subject"
)

func TestFindingOfAnotherSubjectIsIgnored(t *testing.T) {
	store, ofRun, ofTest := Open(t.TempDir(), "mysim"), finding("a", "panic", 1), finding("a", "panic", 2)
	ofTest.TestedSubject = "other"
	require.NoError(t, store.Update(func(r *Result) { r.Add(ofRun) }))
	require.NoError(t, store.Update(func(r *Result) { r.Add(ofTest) }))
	require.Equal(t, []*retest.Finding{ofRun}, store.For(&subject.Subject{Name: "mine"}).Load().Findings)
	require.Equal(t, []*retest.Finding{ofTest, ofRun}, store.For(&subject.Subject{Name: "other"}).Load().Findings)
}
