package sim

// Patience has a world end after so many events at once, or with so many messages on their way.
func (w *World) Patience(atOnce EventID, underWay int) {
	w.patience.nextCheck = 0
	w.patience.next, w.patience.atOnce, w.patience.underWay = 0, atOnce, underWay
}
