// Package checker decides whether a history of clients' operations is linearizable. Raft's own invariants are in
// package [raftsim/checker/invariants].
//
// [Linearizable] checks the [History] of a key-value store:
//
//	var h checker.History
//	put := h.Call(1, &kv.Request{Op: kv.Put, Key: "x", Value: "new"}, 0)
//	h.Return(put, kv.Result{}, time.Second)
//	get := h.Call(2, &kv.Request{Op: kv.Get, Key: "x"}, 2*time.Second)
//	h.Return(get, kv.Result{Value: "old"}, 3*time.Second)
//	fmt.Println(checker.Linearizable(&h, 0)) // key "x": client 2 read "old" (at 3s), expected "new"
//
// For any other data type, pass a porcupine model to [LinearizableModel].
//
// # Reading order
//
//  1. history.go records operations, and model.go defines their meaning.
//  2. linearizability.go gives each key to three tiers, until one decides: linearizability_witness.go verifies a given
//     order, linearizability_zones.go decides keys with unique values, and linearizability_search.go takes the rest.
//  3. linearizability_culprit.go finds the operation that a violation names.
//  4. user_model.go begins the separate search for a caller's model.
package checker
