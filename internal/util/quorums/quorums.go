// Package quorums holds the quorum sizes by which the checks count votes and copies.
package quorums

import "fmt"

// maxVoters is the size of the largest cluster.
const maxVoters = 99

// Table holds the sizes for each number of voters. A nil Table has majorities.
type Table struct{ elect, commit [maxVoters + 1]uint8 }

// New returns the table of a function, or nil if all its quorums are majorities. It fails unless every election quorum
// intersects every other quorum of the same voters.
func New(sizes func(voters int) (elect, commit int)) (*Table, error) {
	t, departs := &Table{}, false
	for n := 1; n <= maxVoters; n++ {
		elect, commit := sizes(n)
		problem := ""
		switch {
		case min(elect, commit) < 1 || max(elect, commit) > n:
			problem = fmt.Sprintf("each size must be from 1 to %d", n)
		case 2*elect <= n:
			problem = fmt.Sprintf("two elections need not intersect; let at least %d elect", majority(n))
		case elect+commit <= n:
			problem = fmt.Sprintf("an election need not intersect a commit; the sizes must add up to more than %d", n)
		}
		if problem != "" {
			return nil, fmt.Errorf("of %d voters, %d elect and %d commit: %s", n, elect, commit, problem)
		}
		t.elect[n], t.commit[n] = uint8(elect), uint8(commit)
		departs = departs || t.Departs(n)
	}
	if !departs {
		return nil, nil
	}
	return t, nil
}

func majority(voters int) int { return voters/2 + 1 }

func (t *Table) has(voters int) bool { return t != nil && voters >= 1 && voters <= maxVoters }

// Elect returns the number of votes that elect a leader.
func (t *Table) Elect(voters int) int {
	if !t.has(voters) {
		return majority(voters)
	}
	return int(t.elect[voters])
}

// Commit returns the number of copies that commit an entry.
func (t *Table) Commit(voters int) int {
	if !t.has(voters) {
		return majority(voters)
	}
	return int(t.commit[voters])
}

// Confirm returns the number of voters whose replies show that a leader has no successor. Both a commit quorum and a
// majority intersect every election quorum, so a Raft may use either.
func (t *Table) Confirm(voters int) int { return min(t.Commit(voters), majority(voters)) }

// Progress returns the number of voters that can both elect and commit.
func (t *Table) Progress(voters int) int { return max(t.Elect(voters), t.Commit(voters)) }

// Departs reports whether some quorum is not a majority.
func (t *Table) Departs(voters int) bool {
	return t.Elect(voters) != majority(voters) || t.Commit(voters) != majority(voters)
}

// Overlap reports whether the election quorums of each of two voter sets intersect all quorums of the other. One set
// contains the other, and a and b are their sizes.
func (t *Table) Overlap(a, b int) bool {
	return min(t.Elect(a)+t.Elect(b), t.Elect(a)+t.Commit(b), t.Commit(a)+t.Elect(b)) > max(a, b)
}
