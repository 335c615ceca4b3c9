package verdict

// Hopeless has a run believe that no quorum has its data.
func Hopeless(r *Run) { r.progress.hopeless = true }
