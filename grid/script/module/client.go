package module

import (
	"context"
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

// Client sends requests to the slot that stores the modules. It is safe for concurrent use.
type Client struct{ Calls grid.Calls }

func home() grid.Slot { return grid.SlotOf([]byte("\x00modules")) }

// Status returns the active and staged versions of the modules, and each node's deployment state.
func (c Client) Status(ctx context.Context) (Status, error) {
	return call.Reply[Status](c.Calls.Query(ctx, home(), kindStatus, pack.AppendArray(nil, 0)))
}

// Archive returns the compressed module files of the given version, which must still be stored.
func (c Client) Archive(ctx context.Context, version uint64) ([]byte, error) {
	var archive []byte
	for index := range uint64(partsMax) {
		r, err := call.Query[archiveReply](ctx, c.Calls, home(), kindArchive,
			archiveQuery{version, index})
		if err != nil {
			return nil, err
		}
		if archive = append(archive, r.part...); !r.more {
			return archive, nil
		}
	}
	return nil, errParts
}

// upload sends all parts of an archive except the first, and returns the command that completes it.
func (c Client) upload(ctx context.Context, archive []byte) (s stageCommand, _ error) {
	if len(archive) > ArchiveBytesMax {
		return s, errTooLarge(len(archive), ArchiveBytesMax)
	}
	s.archive = archive[:min(len(archive), PartBytesMax)]
	for part := range slices.Chunk(archive[len(s.archive):], PartBytesMax) {
		sum := sha256.Sum256(part)
		body := appendUploadCommand(nil, uploadCommand{string(sum[:]), string(part)})
		_, err := c.Calls.Repeat(ctx, home(), kindUpload, body)
		if err != nil {
			return s, err
		}
		s.checksums = append(s.checksums, string(sum[:]))
	}
	return s, nil
}

// Stage uploads an archive of modules for all nodes to test, and returns the archive's version
// number.
func (c Client) Stage(ctx context.Context, archive []byte) (uint64, error) {
	s, err := c.upload(ctx, archive)
	if err != nil {
		return 0, err
	}
	return c.numbered(ctx, kindStage, appendStageCommand(nil, s))
}

// Publish activates an archive of modules without staging it, and returns the new version number.
// The was argument is the version to replace. Publish fails with ABORTED if a different version is
// active.
func (c Client) Publish(
	ctx context.Context, was uint64, archive []byte, plan *job.Plan,
) (uint64, error) {
	s, err := c.upload(ctx, archive)
	if err != nil {
		return 0, err
	}
	return c.numbered(ctx, kindPublish, appendPublishCommand(nil, publishCommand{s, was, *plan}))
}

func (c Client) numbered(ctx context.Context, kind grid.Kind, body []byte) (uint64, error) {
	r, err := call.Reply[versionReply](c.Calls.Command(ctx, home(), kind, body))
	return r.version, err
}

// Commit makes a staged version of the modules the active version.
func (c Client) Commit(ctx context.Context, version uint64, plan *job.Plan) error {
	body := appendCommitCommand(nil, commitCommand{version, *plan})
	_, err := c.Calls.Repeat(ctx, home(), kindCommit, body)
	return err
}

// Abort discards a staged version of the modules. It does nothing if that version is not staged.
func (c Client) Abort(ctx context.Context, version uint64) error {
	_, err := c.Calls.Repeat(ctx, home(), kindAbort, appendAbortCommand(nil, abortCommand{version}))
	return err
}

// Report stores a node's deployment state. It truncates r.Reason to ReasonBytesMax.
func (c Client) Report(ctx context.Context, r Report) error {
	r.Reason = strings.ToValidUTF8(r.Reason[:min(len(r.Reason), ReasonBytesMax)], "")
	_, err := c.Calls.Repeat(ctx, home(), kindReport, r.append(nil))
	return err
}
