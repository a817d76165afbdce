package nakama

import (
	"io"
	"strings"
	"sync"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/gzip"
)

// compressBytesMin is the minimum size of a reply that is compressed. A smaller reply fits into one
// packet anyway, and compressing it would almost double the request's cost.
const compressBytesMin = 1400

// compression is one supported Content-Encoding.
type compression struct {
	name    string
	writers *sync.Pool // pooled because a new compressor allocates a megabyte
}

type compressor interface {
	io.WriteCloser
	Reset(io.Writer)
}

// The supported compression formats. Replies are small, so the fastest level is good enough. SDKs
// expect deflate without the zlib wrapper, as Nakama sends it.
var (
	gzipped = &compression{"gzip", &sync.Pool{New: func() any {
		w, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed) // never fails: the level is valid
		return w
	}}}
	deflated = &compression{"deflate", &sync.Pool{New: func() any {
		w, _ := flate.NewWriter(nil, flate.BestSpeed)
		return w
	}}}
)

// compressionFor returns the first supported format in an Accept-Encoding header, or nil.
func compressionFor(accepted string) *compression {
	for one := range strings.SplitSeq(accepted, ",") {
		name, weight, _ := strings.Cut(one, ";")
		weight = strings.TrimSpace(weight)
		if strings.HasPrefix(weight, "q=0") && strings.Trim(weight, "q=0.") == "" {
			continue // q=0 means not acceptable
		}
		switch strings.ToLower(strings.TrimSpace(name)) {
		case gzipped.name:
			return gzipped
		case deflated.name:
			return deflated
		}
	}
	return nil
}

// compress writes body to out. It ignores errors, which mean that the client is gone.
func (p *compression) compress(out io.Writer, body []byte) {
	w := p.writers.Get().(compressor)
	defer p.writers.Put(w)
	w.Reset(out)
	_, _ = w.Write(body)
	_ = w.Close()
}
