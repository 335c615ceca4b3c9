package rootfs

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// User is the identity of a container's process.
type User struct {
	UID, GID uint32
	// Groups holds the supplementary groups.
	Groups []uint32
	Home   string
}

// ParseUser resolves "user" or "user:group", each a name or a number, as Docker does. An empty user is root. passwd and
// group are the texts of the files in /etc, which need not list a number.
func ParseUser(spec, passwd, group string) (User, error) {
	userName, groupName, _ := strings.Cut(spec, ":")
	u := User{Home: "/"}
	account, uid, ok := findRecord(passwd, cmp.Or(userName, "0"))
	if !ok {
		return u, fmt.Errorf("the user %q is not in /etc/passwd", userName)
	}
	if u.UID = uid; len(account) >= 6 {
		u.GID, _ = parseID(account[3]) // an invalid group is root's
		u.Home = cmp.Or(account[5], u.Home)
	}
	if groupName != "" {
		if _, u.GID, ok = findRecord(group, groupName); !ok {
			return u, fmt.Errorf("the group %q is not in /etc/group", groupName)
		}
	}
	u.Groups = []uint32{u.GID}
	if groupName != "" || account == nil {
		return u, nil
	}
	for _, fields := range records(group) {
		gid, _ := parseID(fields[2]) // records has checked it
		if len(fields) > 3 && slices.Contains(strings.Split(fields[3], ","), account[0]) && gid != u.GID {
			u.Groups = append(u.Groups, gid)
		}
	}
	return u, nil
}

// records returns the valid lines of /etc/passwd or /etc/group. The name is field 0, and the ID field 2.
func records(text string) (valid [][]string) {
	for line := range strings.Lines(text) {
		if fields := strings.Split(strings.TrimSpace(line), ":"); len(fields) > 2 && !strings.HasPrefix(line, "#") {
			if _, ok := parseID(fields[2]); ok {
				valid = append(valid, fields)
			}
		}
	}
	return valid
}

// findRecord looks a name or number up. A number is valid without a record.
func findRecord(text, key string) (record []string, id uint32, ok bool) {
	wanted, numeric := parseID(key)
	for _, fields := range records(text) {
		if id, _ := parseID(fields[2]); numeric && id == wanted || !numeric && fields[0] == key {
			return fields, id, true
		}
	}
	return nil, wanted, numeric
}

func parseID(text string) (uint32, bool) {
	id, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		return 0, false
	}
	return uint32(id), true
}
