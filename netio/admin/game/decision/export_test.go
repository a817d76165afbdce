package decision

// IsListed reports whether actions has a route, an operation or an API method.
func IsListed(name string) bool { return actions[name].reach != 0 }
