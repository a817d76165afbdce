package cluster

import (
	"encoding/binary"
	"io"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/files"
	"github.com/thronggrid/throng/shard/peer"
)

// A replica reads another one's files as a stream, which it requests piece by piece.

const (
	// copiesMax is how many streams a node serves at once. A new one ends the least recently used.
	copiesMax = 16
	// copyIdleMax is how long an unused stream keeps its files on disk. It must outlast the wait
	// for one piece.
	copyIdleMax = 2 * pieceTimeout
)

// copyRequest asks for the next piece of a stream.
//
//codec:generate request read=.read kind=aboutCopy
type copyRequest struct {
	id     uint64
	offset uint64 // detects a lost or repeated request
	want   []byte // an encoded files.Want, in the first request
}

type copyCall struct {
	copyRequest
	answer func([]byte)
}

// Fetch returns a reader of what another node answers to want. It needs no closing. If n is nil,
// as while the node is still joining, reads fail.
func (n *Node) Fetch(node uint32, want files.Want) io.Reader {
	return &fetcher{n: n, from: node, next: copyRequest{want: want.Append(nil)}}
}

type fetcher struct {
	n    *Node
	from uint32
	next copyRequest
	got  piece // the unread part of the last piece
}

func (f *fetcher) Read(b []byte) (int, error) {
	for len(f.got.data) == 0 {
		if f.got.last {
			return 0, io.EOF
		}
		if err := f.fetchPiece(); err != nil {
			return 0, err
		}
	}
	n := copy(b, f.got.data)
	f.got.data = f.got.data[n:]
	return n, nil
}

func (f *fetcher) fetchPiece() error {
	n := f.n
	if n == nil {
		return fault.New(fault.Unavailable, "this node is still joining the cluster")
	}
	if f.next.offset == 0 {
		var id [8]byte
		n.options.Random(id[:])
		f.next.id = binary.BigEndian.Uint64(id[:])
	}
	ask := func(_ int, answered peer.Done) { n.call(f.from, encode(&f.next), answered) }
	take := func(_ int, body []byte) error { return parse("a piece", body, f.got.decode) }
	if err := n.collect(n.untilStop(), 1, pieceTimeout, ask, take)[0]; err != nil {
		return err
	}
	f.next.want = nil
	f.next.offset += uint64(len(f.got.data))
	return nil
}

func (n *Node) takeCopy(r copyRequest, answer func([]byte)) {
	select {
	case n.copies <- copyCall{r, answer}:
	default:
		answer(refused(fault.New(fault.ResourceExhausted, "it is sending too many copies")))
	}
}

// copyStream is a stream that this node serves.
type copyStream struct {
	io.ReadCloser
	id, offset uint64
	used       int64 // when it was last read, in µs
}

// copyStreams lists the open streams, starting with the least recently used.
type copyStreams []*copyStream

// serveCopies answers the other nodes' fetchers.
func (n *Node) serveCopies() {
	var open copyStreams
	defer open.closeUsedBy(math.MaxInt64)
	for {
		var idle deadline
		if len(open) > 0 {
			idle = n.after(copyIdleMax)
		}
		select {
		case call := <-n.copies:
			call.answer(n.answerCopy(&open, call.copyRequest))
		case <-idle.c:
		case <-n.stop:
			return
		}
		idle.stop()
		open.closeUsedBy(n.clock.Micros() - copyIdleMax.Microseconds())
	}
}

func (n *Node) answerCopy(open *copyStreams, r copyRequest) []byte {
	s := open.take(r.id)
	if s == nil && r.offset == 0 {
		var err error
		s, err = n.openCopy(r)
		if err != nil {
			return refused(err)
		}
	}
	if s == nil || s.offset != r.offset {
		s.close()
		return refused(fault.New(fault.Aborted, "the copy was interrupted"))
	}
	p, err := s.nextPiece()
	if err != nil {
		s.close()
		return refused(err)
	}
	if p.last {
		s.close()
	} else {
		s.used = n.clock.Micros()
		open.add(s)
	}
	return done(p.append(nil))
}

func (n *Node) openCopy(r copyRequest) (*copyStream, error) {
	var want files.Want
	if err := parse("a request for a copy", r.want, want.Decode); err != nil {
		return nil, err
	}
	reader, err := n.host.Files().OpenCopy(want)
	if err != nil {
		return nil, err
	}
	return &copyStream{ReadCloser: reader, id: r.id}, nil
}

func (s *copyStream) nextPiece() (piece, error) {
	data, err := io.ReadAll(io.LimitReader(s, pieceBytes))
	s.offset += uint64(len(data))
	return piece{data: data, last: len(data) < pieceBytes}, err
}

// close ends a stream, which may be nil.
func (s *copyStream) close() {
	if s != nil {
		_ = s.Close() // it was only read
	}
}

// take removes a stream from the list and returns it, or nil.
func (all *copyStreams) take(id uint64) *copyStream {
	i := slices.IndexFunc(*all, func(s *copyStream) bool { return s.id == id })
	if i < 0 {
		return nil
	}
	s := (*all)[i]
	*all = slices.Delete(*all, i, i+1)
	return s
}

func (all *copyStreams) add(s *copyStream) {
	if len(*all) == copiesMax {
		all.take((*all)[0].id).close()
	}
	*all = append(*all, s)
}

// closeUsedBy closes the streams that have not been read after the given time.
func (all *copyStreams) closeUsedBy(at int64) {
	for len(*all) > 0 && (*all)[0].used <= at {
		all.take((*all)[0].id).close()
	}
}
