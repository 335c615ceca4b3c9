package subject

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/linux/abi"
	"raftsim/internal/model/script"
)

// Shipped is the name of the built-in Raft, which a nil *Subject represents.
const Shipped = "raftsim"

// named is what a subject may be called: it stands in files, before its version.
var named = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9.-]*$`)

// Check validates the subject.
func (s *Subject) Check() error {
	switch {
	case s == nil:
		return nil
	case !named.MatchString(s.Name):
		return fmt.Errorf("the subject's Name is %q; want letters, digits, dots and dashes, such as etcd", s.Name)
	case strings.ContainsFunc(s.Version, func(r rune) bool { return r < ' ' }) || strings.TrimSpace(s.Version) != s.Version:
		return fmt.Errorf("the Version of the subject %s is %q; want one line without surrounding spaces, such as "+
			"v3.7.0", s.Name, s.Version)
	case s.application != nil && s.application.Err != nil:
		return fmt.Errorf("subject %s: %w", s.Name, s.application.Err)
	case s.Boot == nil && s.Name != Shipped && s.application == nil:
		return fmt.Errorf("the subject %s has no Boot, which starts a node", s.Name)
	}
	for _, feature := range s.Lacks {
		if !slices.Contains(Features(), feature) {
			return fmt.Errorf("subject %s: unknown feature %q; want one of %v", s.Name, feature, Features())
		}
	}
	for _, key := range s.Options {
		if !slices.Contains(script.ClusterKeys(), key) {
			return fmt.Errorf("subject %s: unknown option %q; want one of %v", s.Name, key, script.ClusterKeys())
		}
	}
	for _, fault := range slices.Concat(s.Tolerates, s.Excludes) {
		if !slices.Contains(AllFaults(), fault) {
			return fmt.Errorf("subject %s: unknown fault %q; want one of %v", s.Name, fault, AllFaults())
		}
	}
	if err := s.Timing.check(); err != nil {
		return fmt.Errorf("subject %s: %w", s.Name, err)
	}
	return nil
}

// String names the subject and its version, as traces, results and minimal files do: "etcd v3.7.0".
func (s *Subject) String() string {
	switch {
	case s == nil:
		return Shipped
	case s.Version == "":
		return s.Name
	}
	return s.Name + " " + s.Version
}

// Plays checks whether this subject can replay a file recorded with another, given as a [Subject.String] or "" for the
// built-in Raft. A different version or architecture yields a notice, and a different name an error.
func (s *Subject) Plays(written string) (notice string, err error) {
	if written == "" {
		written = Shipped
	}
	name, version, _ := strings.Cut(written, " ")
	if mine, _, _ := strings.Cut(s.String(), " "); name != mine {
		return "", fmt.Errorf("recorded with %s, but this program tests %s", written, s)
	}
	recorded, here := abi.OfVersion(version).Name, s.Capabilities().Architecture
	if version != "" && here != "" && recorded != here {
		return fmt.Sprintf("recorded on %s, but this machine is %s, where the same seed gives a different run; "+
			"--search looks for the failure with other seeds", recorded, here), nil
	}
	if s != nil && version != "" && version != s.Version {
		return fmt.Sprintf("recorded with %s, but this is %s, which may behave differently", written, s), nil
	}
	return "", nil
}
