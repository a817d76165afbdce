package route

import (
	"net/http/httptest"
	"strings"
	"testing"
)

func TestOmittedFlagIsNotFalse(t *testing.T) {
	for body, valid := range map[string]bool{
		"": false, `{"dry_run":true}`: false, `{"refunded":null}`: false, `{"refunded":false}`: true,
	} {
		var q struct {
			Refunded bool `json:"refunded"`
			DryRun   bool `json:"dry_run,omitempty"`
		}
		err := decodeRequest(httptest.NewRequest("POST", "/", strings.NewReader(body)), false, &q)
		if (err == nil) != valid {
			t.Errorf("%q: %v", body, err)
		}
	}
}
