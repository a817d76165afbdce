package call

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

func TestNoteError(t *testing.T) {
	var log bytes.Buffer
	now := int64(1)
	c := &Client{options: Options{Logger: slog.New(slog.NewTextHandler(&log, nil)), Now: func() int64 { return now }}}
	remote := func(err error) error { return fault.Read(new(pack.NewCursor(fault.Of(err).Append(nil)))) }
	for _, x := range []struct {
		err  error
		want string // empty if nothing is logged
	}{
		{fault.OverLimit("a label of %d bytes: use up to 9", 10), "setting=none"},
		{fault.OverLimit("a label of %d bytes: use up to 9", 1000), ""},
		{fault.OverLimit("a query of %d bytes: use up to 9", 10), "setting=none"},
		{new(grid.Limits).CheckMetadata(1 << 30), "setting=metadata_bytes_max"},
		{grid.BoardMetadataBytesBound.Exceeded(fault.InvalidArgument, 2, 1), "setting=board_metadata_bytes_max"},
		{remote(grid.BoardsBound.Exceeded(fault.ResourceExhausted, 2, 1)), "setting=boards_max"},
		{fault.New(fault.InvalidArgument, "not JSON"), ""},
		{fault.Define(fault.ResourceExhausted, "party.full", "the party is full"), ""},
		{&fault.Error{Code: fault.ResourceExhausted, Message: "slow down", Retry: 1}, ""},
		{&fault.Error{Code: fault.ResourceExhausted, Message: "out of energy", Thrown: true}, ""},
	} {
		log.Reset()
		if _ = c.NoteError(x.err); !strings.Contains(log.String(), x.want) || x.want == "" && log.Len() > 0 {
			t.Errorf("%v logs %q, want %q", x.err, &log, x.want)
		}
	}
	for range 2 {
		now += int64(refusalInterval)
		log.Reset()
		for i := range 10 * refusalKindsMax {
			c.LogRefusal(fault.NoSetting, fmt.Sprintf("%c%c", 'A'+i%50, 'A'+i/50))
		}
		if n := strings.Count(log.String(), "\n"); n != refusalKindsMax {
			t.Errorf("a flood logs %d lines in a minute, want %d", n, refusalKindsMax)
		}
	}
}
