package broken

var _ = notDeclared
