package deploy_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/script/module"
)

// uploadUncompressed deploys a module in other bytes than Archive writes, as a release with another compressor does.
func (n *node) uploadUncompressed(source string) {
	n.Helper()
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	file, _ := w.CreateHeader(&zip.FileHeader{Name: "main.lua", Method: zip.Store})
	file.Write([]byte(source))
	w.Close()
	if err := n.Deploy(n.Context(), archive.Bytes()); err != nil {
		n.Fatal(err)
	}
}

func (n *node) versions() module.Log {
	n.Helper()
	all, err := module.Client{Calls: n.calls}.Versions(n.Context())
	if err != nil {
		n.Fatal(err)
	}
	return all
}

func TestRolledBackFilesStayMarkedWithAnotherCompressor(t *testing.T) {
	for _, level := range []uint64{5, 6} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			inCluster(t, func(c *cluster) {
				c.shards.SetLevel(level)
				n := c.start(1, says("good"))
				n.uploadUncompressed(says("bad"))
				bad := n.versions()[0].SHA256
				n.rollBack(0, 1)
				n.stop()

				n = c.start(1, says("bad"))
				c.allSay("good", n)

				n.deploy(says("bad"))
				if got := n.versions()[0].SHA256; got != bad {
					c.Errorf("a reload changed the files' checksum from %s to %s", bad, got)
				}
			})
		})
	}
}

func TestAnotherCompressorDeploysNothingAtAStart(t *testing.T) {
	for _, level := range []uint64{4, 5, 6} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			inCluster(t, func(c *cluster) {
				c.shards.SetLevel(level)
				n := c.start(1, says("first"))
				n.uploadUncompressed(says("second"))
				n.stop()

				n = c.start(1, says("second"))
				if got := n.versions()[0].Version; got != 2 {
					c.Errorf("version %d is active, want 2", got)
				}
				if log := c.start(2, says("second")).log.String(); strings.Contains(log, "script_dir") {
					c.Errorf("a second node logged %s", log)
				}
			})
		})
	}
}
