package nakama

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
)

// kindLogin is the request kind under which metrics count HTTP logins. No frame of the binary
// protocol has this kind.
const kindLogin grid.Kind = 0x0080

// newLoginRecorder returns the recorder for HTTP login metrics. Logins share a latency class with
// the binary protocol's handshakes.
func newLoginRecorder(r *telemetry.Registry) *telemetry.Recorder {
	r.Add(kindLogin, "login", telemetry.Hello)
	return r.NewRecorder()
}

// login wraps a login handler with the API key check, the rate limit and metrics. A throttled
// request is not counted as a login.
func (s *Server) login(handle handler) handler {
	return func(q *request) (answer any, err error) {
		q.now = s.options.Calls.Now
		q.received = q.now()
		if err = s.checkKey(q); err == nil {
			if err := cmp.Or(s.admitLogin(q), q.Rules.CheckEveryone()); err != nil {
				return nil, err
			}
			q.ASCIITokens = isJavaScriptSDK(q.Header)
			answer, err = handle(q)
		}
		r := telemetry.Request{Class: telemetry.Hello,
			Kind: kindLogin, Slot: telemetry.NoSlot, Came: q.received}
		if err != nil {
			s.recorder.Failures.Add(1)
		}
		s.recorder.Answered(&r, fault.CodeOf(err))
		s.recorder.Written([]telemetry.Request{r}, q.now(), &telemetry.Sender{User: q.Caller.User})
		return answer, err
	}
}
