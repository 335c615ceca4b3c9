//go:build linux

package kernel

// The positions of clone's last two arguments.
const cloneTLS, cloneChildID = 3, 4

// linkCount is the type of st_nlink.
type linkCount = uint32

var olderCalls [0]systemCall
