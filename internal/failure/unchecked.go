package failure

// CannotCheck makes a run inconclusive. Reason names the checks that the scenario expects and the run could not make.
var CannotCheck = Define(Kind{Check: "unchecked", Code: "cannot-check", Detail: "{text}"})
