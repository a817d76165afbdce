package node

import (
	"crypto/sha256"
	"errors"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"regexp"
	"sync"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid/core/clock"
)

// FilePollInterval is how often PollFiles must be called.
const FilePollInterval = time.Second

const (
	retryPolls  = 30       // a failed reload is repeated this often, even if no file changes
	expiryPolls = 6 * 3600 // the warning about an expiring certificate is repeated this often
)

// fileSums holds the checksums of the readable secret and certificate files, by path. Comparing
// contents finds every kind of change, such as Kubernetes' swap of a symbolic link in the path.
type fileSums map[string][sha256.Size]byte

// fileWatch is the state of PollFiles.
type fileWatch struct {
	loaded, seen fileSums // the files before they were last loaded, and at the last poll
	polls        int
}

// PollFiles reloads the secrets and certificates once their files have changed and then stayed the
// same for one poll, which lets a writer finish a file or a pair. It checks the
// configuration, but does not apply it.
func (n *Node) PollFiles() {
	c, w := n.currentConfig(), &n.secrets.files
	sums, pipe := sumFiles(c)
	var configErr error
	if n.checkConfig != nil && !pipe {
		configErr = n.checkConfig()
	}
	n.lifecycle.Lock()
	defer n.lifecycle.Unlock()
	defer n.noteNextStart(configErr)
	settled := maps.Equal(sums, w.seen)
	w.seen, w.polls = sums, w.polls+1
	retry := n.secrets.stale.Load() && w.polls%retryPolls == 0
	switch {
	case n.stopping.Load():
	case pipe && w.polls == 1:
		n.log.Warn("keys and certificates are reloaded only on SIGHUP, because one is a pipe")
	case !pipe && settled && (retry || !maps.Equal(sums, w.loaded)):
		n.reloadSecrets(c)
	case w.polls%expiryPolls == 0:
		n.noteExpiry()
	}
}

// watchPeerFiles reloads the credentials for peers and the database when a file changes, until stop
// is called. A node may need new ones to start, and PollFiles runs only after it has.
func (n *Node) watchPeerFiles() (stop func()) {
	done, w := make(chan struct{}), n.secrets.files // a copy, so that PollFiles sees the change too
	var running sync.WaitGroup
	running.Go(func() {
		for clock.Wait(n.clock, FilePollInterval, done) {
			sums, pipe := sumFiles(n.config)
			if !pipe && maps.Equal(sums, w.seen) && !maps.Equal(sums, w.loaded) {
				w.loaded = sums
				err := errors.Join(n.reloadPeerCredentials(n.config),
					n.reloadDatabaseCredentials(n.config))
				if err != nil {
					n.log.Error("the credentials were not reloaded", "error", err)
				}
			}
			w.seen = sums
		}
	})
	return func() {
		close(done)
		running.Wait()
	}
}

// addNew records the files that have no checksum yet as loaded.
func (w *fileWatch) addNew(c *config.Config) {
	sums, _ := sumFiles(c)
	maps.Copy(sums, w.loaded)
	w.loaded = sums
}

var databaseFile = regexp.MustCompile(`\b(?:sslcert|sslkey|sslrootcert|passfile)=([^&\s]+)`)

// sumFiles reads the files that reloadSecrets loads. It also reports whether one of them is a pipe
// or a device, which may block or be empty when it is read again.
func sumFiles(c *config.Config) (sums fileSums, pipe bool) {
	dir := c.Node.DataDir
	files := []string{serverKeyFile(c), tokenKeysFile(c),
		secret.Admin.In(c.HTTP.AdminTokenFile, dir), secret.Cluster.In(c.Cluster.SecretFile, dir)}
	for _, k := range c.Keys() {
		if isRead(&k) {
			files = append(files, k.Text())
		}
	}
	for _, match := range databaseFile.FindAllStringSubmatch(c.Node.DatabaseURL, -1) {
		file, _ := url.PathUnescape(match[1])
		files = append(files, file)
	}
	sums = make(fileSums)
	for _, file := range files {
		if info, err := os.Stat(file); err != nil {
			continue
		} else if info.Mode()&(fs.ModeNamedPipe|fs.ModeDevice) != 0 {
			pipe = pipe || file != os.DevNull
		} else if data, err := os.ReadFile(file); err == nil {
			sums[file] = sha256.Sum256(data)
		}
	}
	return sums, pipe
}
