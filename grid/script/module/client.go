package module

import (
	"context"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

// Client sends requests to the slot that stores the modules. It is safe for concurrent use.
type Client struct{ Calls grid.Calls }

func home() grid.Slot { return grid.SlotOf([]byte("\x00modules")) }

// Status returns the active and staged versions of the modules, and each node's deployment state.
func (c Client) Status(ctx context.Context) (Status, error) {
	reply, err := c.Calls.Query(ctx, home(), kindStatus, pack.AppendArray(nil, 0))
	if err != nil {
		return Status{}, err
	}
	in := pack.NewCursor(reply)
	return readStatus(&in)
}

// Archive returns the compressed module files of the given version, which must be active or staged.
func (c Client) Archive(ctx context.Context, version uint64) ([]byte, error) {
	reply, err := c.Calls.Query(ctx, home(), kindArchive, begin(1, version))
	if err != nil {
		return nil, err
	}
	in := pack.NewCursor(reply)
	more := in.Fields(1)
	archive := in.Bytes()
	return archive, in.End(more)
}

func begin(fields int, version uint64) []byte {
	return pack.AppendUint(pack.AppendArray(nil, fields), version)
}

// Stage uploads an archive of modules for all nodes to test, and returns the archive's version
// number.
func (c Client) Stage(ctx context.Context, archive []byte) (uint64, error) {
	return c.numbered(ctx, kindStage, pack.AppendBytes(pack.AppendArray(nil, 1), archive))
}

// Publish activates an archive of modules without staging it, and returns the new version number.
// The was argument is the version to replace. Publish fails with ABORTED if a different version is
// active.
func (c Client) Publish(
	ctx context.Context, was uint64, archive []byte, plan *job.Plan,
) (uint64, error) {
	return c.numbered(ctx, kindPublish, plan.Append(pack.AppendBytes(begin(3, was), archive)))
}

func (c Client) numbered(ctx context.Context, kind grid.Kind, body []byte) (uint64, error) {
	reply, err := c.Calls.Command(ctx, home(), kind, body)
	if err != nil {
		return 0, err
	}
	in := pack.NewCursor(reply)
	more := in.Fields(1)
	version := in.Uint()
	return version, in.End(more)
}

// Commit makes a staged version of the modules the active version.
func (c Client) Commit(ctx context.Context, version uint64, plan *job.Plan) error {
	_, err := c.Calls.Repeat(ctx, home(), kindCommit, plan.Append(begin(2, version)))
	return err
}

// Abort discards a staged version of the modules. It does nothing if that version is not staged.
func (c Client) Abort(ctx context.Context, version uint64) error {
	_, err := c.Calls.Repeat(ctx, home(), kindAbort, begin(1, version))
	return err
}

// Report stores a node's deployment state. It truncates r.Reason to ReasonBytesMax.
func (c Client) Report(ctx context.Context, r Report) error {
	r.Reason = strings.ToValidUTF8(r.Reason[:min(len(r.Reason), ReasonBytesMax)], "")
	_, err := c.Calls.Repeat(ctx, home(), kindReport, r.append(nil))
	return err
}
