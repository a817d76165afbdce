package config

import (
	neturl "net/url"
	"regexp"
	"strings"
)

const hiddenValue = "(hidden)"

var credentialName = regexp.MustCompile(`(key|secret|password|token)s?$`)

// Public returns the value for staff who have no access to the node's files. It hides more than
// Redacted: all API keys, and everything in a URL except its scheme and host, because a webhook's
// path or query often contains a token.
func (k *Key) Public() string {
	switch {
	case k.Text() == "" || k.isBool():
		return k.Text()
	case credentialName.MatchString(k.Name):
		return hiddenValue
	case strings.HasSuffix(k.Name, "_url") && k.Text() != k.Default():
		u, err := neturl.Parse(k.Redacted())
		if err != nil {
			return hiddenValue
		}
		return u.Scheme + "://" + u.Host + "/" + hiddenValue
	}
	return k.Redacted()
}
