package module

import (
	"context"
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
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
	var archive []byte
	for index := range uint64(partsMax) {
		query := pack.AppendUint(begin(2, version), index)
		reply, err := c.Calls.Query(ctx, home(), kindArchive, query)
		if err != nil {
			return nil, err
		}
		in := pack.NewCursor(reply)
		more := in.Fields(1)
		if archive = append(archive, in.Bytes()...); more == 0 || !in.Bool() {
			return archive, in.Err()
		}
	}
	return nil, errParts
}

// upload sends all parts of an archive except the first. It returns the first part, and the encoded
// list of the other parts' checksums.
func (c Client) upload(ctx context.Context, archive []byte) (first, checksums []byte, _ error) {
	if len(archive) > ArchiveBytesMax {
		return nil, nil, errTooLarge(len(archive), ArchiveBytesMax)
	}
	first = archive[:min(len(archive), PartBytesMax)]
	rest := slices.Collect(slices.Chunk(archive[len(first):], PartBytesMax))
	checksums = pack.AppendArray(nil, len(rest))
	for _, part := range rest {
		sum := sha256.Sum256(part)
		body := pack.AppendBytes(pack.AppendBytes(pack.AppendArray(nil, 2), sum[:]), part)
		_, err := c.Calls.Repeat(ctx, home(), kindUpload, body)
		if fault.CodeOf(err) == fault.Unimplemented {
			err = fault.New(fault.InvalidArgument, "%s until the upgrade is finalised",
				errTooLarge(len(archive), PartBytesMax).Message)
		}
		if err != nil {
			return nil, nil, err
		}
		checksums = pack.AppendBytes(checksums, sum[:])
	}
	return first, checksums, nil
}

func begin(fields int, version uint64) []byte {
	return pack.AppendUint(pack.AppendArray(nil, fields), version)
}

// Stage uploads an archive of modules for all nodes to test, and returns the archive's version
// number.
func (c Client) Stage(ctx context.Context, archive []byte) (uint64, error) {
	first, checksums, err := c.upload(ctx, archive)
	if err != nil {
		return 0, err
	}
	body := pack.AppendBytes(pack.AppendArray(nil, 2), first)
	return c.numbered(ctx, kindStage, append(body, checksums...))
}

// Publish activates an archive of modules without staging it, and returns the new version number.
// The was argument is the version to replace. Publish fails with ABORTED if a different version is
// active.
func (c Client) Publish(
	ctx context.Context, was uint64, archive []byte, plan *job.Plan,
) (uint64, error) {
	first, checksums, err := c.upload(ctx, archive)
	if err != nil {
		return 0, err
	}
	body := plan.Append(pack.AppendBytes(begin(4, was), first))
	return c.numbered(ctx, kindPublish, append(body, checksums...))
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
