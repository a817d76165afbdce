package events

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/report"
)

// The benchmark fails if the server loses an event, or gets its ID or signature wrong.
func TestChecksCanFail(t *testing.T) {
	event := func(id string, score int) string {
		return fmt.Sprintf(`{"specversion":"1.0","id":%q,"source":"/","type":"board.scored",`+
			`"data":{"owner":"ada","score":%d}}`, id, score)
	}
	for name, c := range map[string]struct {
		second      string
		key         byte
		missing, ok bool
	}{
		"a repeat":           {second: event("a", 1), ok: true},
		"another key":        {second: event("b", 2), key: 1},
		"one id for two":     {second: event("a", 2)},
		"two ids for one":    {second: event("b", 1)},
		"a write that lacks": {second: event("b", 2), missing: true},
	} {
		h := &receiver{byID: map[string]uint64{}, found: map[write]string{}}
		body, now := "["+event("a", 1)+","+c.second+"]", fmt.Sprint(time.Now().Unix())
		mac := hmac.New(sha256.New, []byte{31: c.key})
		fmt.Fprintf(mac, "m.%s.%s", now, body)
		h.wrong = h.take(http.Header{"Webhook-Id": {"m"}, "Webhook-Timestamp": {now},
			"Webhook-Signature": {"v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))},
			"Content-Type":      {"application/cloudevents-batch+json"}}, []byte(body))
		var missing []write
		if c.missing {
			missing = []write{{"board.scored", "ada", 3}}
		}
		r := report.New("events")
		if h.conclude(r, 2, missing); r.OK != c.ok {
			t.Errorf("%s: %+v", name, r.Checks)
		}
	}
}
