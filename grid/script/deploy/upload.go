package deploy

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
)

// unpackedBytesMax limits the total size of the files in an uploaded archive.
const unpackedBytesMax = 128 << 20

// Deploy is like Reload, but takes the modules from an archive that script.Modules.Archive made on
// another machine.
func (n *Node) Deploy(ctx context.Context, archive []byte) error {
	modules, err := n.readUpload(archive)
	if err != nil {
		return unchanged(fault.InvalidArgument, err)
	}
	if len(modules.Names()) == 0 { // a wrong path must not remove a game's code
		return unchanged(fault.InvalidArgument, errors.New("the upload contains no modules"))
	}
	return n.deployFiles(ctx, archive)
}

// readUpload compiles an uploaded archive, so that an invalid one never reaches the other nodes.
func (n *Node) readUpload(archive []byte) (*script.Modules, error) {
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return nil, fmt.Errorf("unpack the modules: %w", err)
	}
	left := uint64(unpackedBytesMax)
	for _, f := range files.File {
		if f.UncompressedSize64 > left {
			return nil, fmt.Errorf("the unpacked modules exceed %d MiB", unpackedBytesMax>>20)
		}
		left -= f.UncompressedSize64
	}
	return n.options.Languages.Read(script.Directory{FS: files, Packed: true})
}
