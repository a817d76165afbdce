package httpserver

import (
	"bytes"
	"io"
	"net/http"
)

const (
	// PipelinedBytesMax is how much input may wait behind the request that is being answered.
	PipelinedBytesMax = 4 << 20

	keptBytes     = 4 << 10 // largest input buffer that is kept for another request
	exchangeBytes = 1 << 10 // approximate size of an Exchange with empty buffers
)

// Step tells an event loop how to continue with an Exchange.
type Step uint8

// The results of Exchange.Next.
const (
	Idle       Step = iota // no request has begun
	Incomplete             // wait for more input
	Continue               // send ContinueResponse, then call Next again
	Ready                  // run the handler, then send the response
	Rejected               // send the response, which holds an error
	Upgrade                // switch to WebSocket; see Exchange.UpgradeRequest
)

// ContinueResponse asks a client that sent "Expect: 100-continue" for the request body.
const ContinueResponse = "HTTP/1.1 100 Continue\r\n\r\n"

// Exchange holds a connection's unparsed input, its current request and the response. An idle
// connection needs none. While a handler runs, the event loop may call only Feed, EndInput,
// ClientGone, DropInput and InputBytes.
type Exchange struct {
	Request  *http.Request // nil until the headers have been parsed
	Panicked bool          // the handler panicked, so the response must not be sent

	server *Server

	in      bytes.Buffer // unparsed input
	scanned int          // bytes of input already searched for the end of the headers
	ended   bool         // further input is ignored
	closes  bool         // the connection closes after the current response

	headBytes int // approximate memory used by the parsed headers
	parser    simpleParser
	body      body
	response  response
}

// NewExchange returns an empty Exchange.
func (s *Server) NewExchange() *Exchange {
	return &Exchange{server: s, response: response{header: http.Header{}}}
}

// Feed appends a copy of b to the input.
func (x *Exchange) Feed(b []byte) {
	switch {
	case x.ended:
	case x.in.Len() > PipelinedBytesMax:
		x.DropInput()
	default:
		x.in.Write(b)
	}
}

// EndInput records that no more input will come. Requests already received are still served.
func (x *Exchange) EndInput() { x.ended = true }

// DropInput discards all unparsed and future input. The current response becomes the last one.
func (x *Exchange) DropInput() { x.in, x.ended, x.closes = bytes.Buffer{}, true, true }

// Closes reports whether the connection must close once the current response, if any, is sent.
func (x *Exchange) Closes() bool { return x.closes || x.ended && x.in.Len() == 0 }

// InputBytes returns the memory used by unparsed input.
func (x *Exchange) InputBytes() int {
	if x.in.Len() == 0 {
		return 0
	}
	return x.in.Cap()
}

// RequestBytes returns the approximate memory used by the current request.
func (x *Exchange) RequestBytes() int { return exchangeBytes + x.headBytes + x.body.data.Cap() }

// Next parses as much of the current request as has arrived.
func (x *Exchange) Next() Step {
	defer shrink(&x.in)
	if x.Request == nil {
		if step := x.readHead(); step != Ready {
			return step
		}
	}
	b := &x.body
	if b.receive(&x.in); b.err == nil {
		if !x.ended {
			return Incomplete
		}
		b.err = io.ErrUnexpectedEOF
	}
	if x.closes || b.trailers || b.err != io.EOF {
		x.DropInput()
	}
	return Ready
}

// EndResponse releases the current request and its response, so that Next can parse another.
func (x *Exchange) EndResponse() {
	x.releaseRequest()
	x.response.reset()
	x.response.bare, x.response.old = false, false
	x.response.departure.watcher = nil
}

func (x *Exchange) releaseRequest() {
	if x.Request != nil {
		x.parser.reset()
	}
	x.body.data.Reset()
	shrink(&x.body.data)
	x.Request, x.headBytes, x.body = nil, 0, body{data: x.body.data}
}

// Reset prepares x for use by another connection.
func (x *Exchange) Reset() {
	x.EndResponse()
	x.response.departure.gone = false
	x.in.Reset()
	shrink(&x.in)
	x.scanned, x.ended, x.closes, x.Panicked = 0, false, false, false
}

// shrink frees the memory of a large buffer that is empty.
func shrink(b *bytes.Buffer) {
	if b.Len() == 0 && b.Cap() > keptBytes {
		*b = bytes.Buffer{}
	}
}
