package admin

import (
	"encoding/json"
	"net/http"

	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/manual"
)

// ErrNoRoute is the response to a path that the node does not serve.
var ErrNoRoute = fault.Define(fault.NotFound, "admin.no_route",
	"nothing is served under this path: there are /livez, /readyz, /metrics, /console/ and the "+
		"routes in "+manual.Main+"docs/reference/roles.md")

// failure is the JSON body of an error response.
type failure struct {
	Error struct {
		Code      string `json:"code"`
		Message   string `json:"message"`
		Reason    string `json:"reason,omitempty"`     // see fault.Define
		TokenFile string `json:"token_file,omitempty"` // the file containing the admin token
	} `json:"error"`
}

// fail sends err as a JSON error response, with the matching HTTP status.
func fail(w http.ResponseWriter, err error) {
	f := manual.PinError(fault.Of(err))
	failAs(w, statusOf(f.Code), &f)
}

func failAs(w http.ResponseWriter, status int, f *fault.Error) {
	var out failure
	out.Error.Code, out.Error.Message, out.Error.Reason = f.Code.String(), f.Message, f.Reason
	answer(w, status, out)
}

// answer writes a JSON response. Write errors are ignored, since they mean that the client has
// left.
func answer(w http.ResponseWriter, status int, body any) {
	text, err := json.Marshal(body)
	if err != nil { // not expected, because all response types can be encoded
		status, text = http.StatusInternalServerError, []byte("{}")
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(append(jsonscan.Printable(text), '\n'))
}

// statusOf returns the HTTP status for an error code.
func statusOf(c fault.Code) int {
	if c == fault.Cancelled { // Code.HTTP would return the non-standard status 499
		return http.StatusInternalServerError
	}
	return c.HTTP()
}
