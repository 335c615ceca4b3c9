package assess

import "fmt"

// LockSites counts the places at which the interrupted activities have acquired a mutex, and those at which a thread
// was stalled. A stall shows nothing about the races at another place.
type LockSites struct {
	Found   int `json:"found"`
	Stalled int `json:"stalled"`
}

func (l *LockSites) String() string {
	text := fmt.Sprintf("stalled at %d of %s that the activities reached", l.Stalled, count(uint64(l.Found), "lock site"))
	if l.Stalled < l.Found {
		text += " (more --effort or another --seed tries others)"
	}
	return text
}

// lockSites returns nil if no site was found.
func (a *Assessment) lockSites() *LockSites {
	found, stalled := map[string]bool{}, map[string]bool{}
	for _, row := range a.Rows {
		for _, recorded := range row.activity.recordings {
			for _, step := range recorded.Steps {
				found[step.LockSite] = true
			}
		}
		for _, site := range row.activity.stalled {
			found[site], stalled[site] = true, true
		}
	}
	delete(found, "")
	delete(stalled, "")
	if len(found) == 0 {
		return nil
	}
	return &LockSites{Found: len(found), Stalled: len(stalled)}
}
