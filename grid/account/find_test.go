package account

import (
	"strings"
	"testing"
)

func TestFindErrorHidesLoginID(t *testing.T) {
	for _, i := range []Identity{{ID: "hunter2"}, {Provider: Custom, ID: strings.Repeat("hunter2", IdentityBytesMax)}} {
		if err := (&FindRequest{Identity: i}).validate(); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("provider %q: got %v", i.Provider, err)
		}
	}
}
