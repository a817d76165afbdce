package config

import (
	"errors"
	neturl "net/url"
)

// Providers replaces the login providers and app stores with a mock server, for tests.
type Providers struct {
	MockURL   string
	RootsFile string
}

func (p *Providers) keys() []Key {
	return []Key{{
		Name: "provider_mock_url",
		Doc: "`URL` of a server that replaces all login providers and app stores in tests; a " +
			"request for https://HOST/PATH goes to URL/HOST/PATH",
		value: &text{at: &p.MockURL, check: checkMockURL},
	}, {
		Name: "provider_roots_file",
		Doc: "PEM `file` with root certificates that replace the usual ones for Game Center " +
			"and App Store signatures",
		value: file(&p.RootsFile),
	}}
}

func checkMockURL(text string) error {
	u, err := neturl.Parse(text)
	if text != "" && (err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" ||
		u.User != nil || u.RawQuery != "" || u.Fragment != "") {
		return errors.New("want a URL such as http://127.0.0.1:9000")
	}
	return nil
}
