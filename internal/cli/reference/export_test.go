package reference

var ExplainKind = explainKind
