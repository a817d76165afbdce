package manual

import (
	"testing"

	"github.com/thronggrid/throng/grid/fault"
)

func setVersion(t *testing.T, version string) {
	SetVersion(version)
	t.Cleanup(func() { SetVersion("") })
}

func TestOnlyAReleaseLinksToItsTag(t *testing.T) {
	for version, ref := range map[string]string{
		"v0.6.0":                                 "v0.6.0",
		"0.6.0":                                  "v0.6.0",
		"v1.10.2-rc.1":                           "v1.10.2-rc.1",
		"":                                       "main",
		"(devel)":                                "main",
		"00def7086":                              "main",
		"v0.6.0-dirty":                           "main",
		"v0.6.0+dirty":                           "main",
		"v0.6.0-3-g00def7086":                    "main",
		"v0.6.0-dev+local":                       "main",
		"v0.6.0-dev.20270103120000-00def7086abc": "main",
		"v0.6.1-0.20270103120000-00def7086abc":   "main",
		"v0.6.0-rc.1.0.20270103120000-00def7086": "main",
	} {
		setVersion(t, "v0.0.1")
		setVersion(t, version)
		want := "https://github.com/thronggrid/throng/blob/" + ref + "/docs/operate/clocks.md"
		if got := Page("operate/clocks.md"); got != want {
			t.Errorf("version %q links to %s, want %s", version, got, want)
		}
	}
}

func TestPinError(t *testing.T) {
	setVersion(t, "v0.6.0")
	const page = "https://github.com/thronggrid/throng/blob/v0.6.0/docs/protocol.md"
	for _, c := range []struct {
		err  fault.Error
		want string
	}{
		{fault.Error{Code: fault.InvalidArgument, Message: "see docs/protocol.md"}, "see " + page},
		{fault.Error{Code: fault.NotFound, Message: "see " + fault.Manual + "protocol.md"}, "see " + page},
		{fault.Error{Code: fault.InvalidArgument, Message: fault.Manual, Thrown: true}, fault.Manual},
	} {
		if got := PinError(&c.err).Message; got != c.want {
			t.Errorf("%+v became %q, want %q", c.err, got, c.want)
		}
	}
}
