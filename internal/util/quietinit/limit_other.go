//go:build !linux

package quietinit

func preventReservation() (undo func()) { return func() {} }
