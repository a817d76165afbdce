package player

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http/httputil"
	"time"
)

const (
	headerEnd     = "\r\n\r\n"
	chunkedHeader = "\ntransfer-encoding: chunked"
	lastChunk     = "\r\n0\r\n\r\n" // cannot occur in compact JSON
)

// responseSize returns the size of the HTTP response at the start of b, or 0 if it is incomplete.
func responseSize(b []byte) int {
	header, body, complete := bytes.Cut(b, []byte(headerEnd))
	if !complete {
		return 0
	}
	var size uint64
	lower := bytes.ToLower(header)
	if _, digits, found := bytes.Cut(lower, []byte("\ncontent-length: ")); found {
		size, _ = number(digits)
	} else if bytes.Contains(lower, []byte(chunkedHeader)) {
		at := bytes.Index(b, []byte(lastChunk))
		if at < 0 {
			return 0
		}
		return at + len(lastChunk)
	}
	if size > uint64(len(body)) {
		return 0
	}
	return len(header) + len(headerEnd) + int(size)
}

// responseBody returns the body of an HTTP response, or an error if its status code is not the
// given one.
func responseBody(response []byte, status string) ([]byte, error) {
	header, body, _ := bytes.Cut(response, []byte(headerEnd))
	line, _, _ := bytes.Cut(header, []byte("\r"))
	has := func(status string) bool { return bytes.Contains(line, []byte(" "+status)) }
	chunked := bytes.HasSuffix(response, []byte(lastChunk)) &&
		bytes.Contains(bytes.ToLower(header), []byte(chunkedHeader))
	switch {
	case has(status) && chunked:
		return io.ReadAll(httputil.NewChunkedReader(bytes.NewReader(body)))
	case has(status):
		return body, nil
	case has("429") || has("503"):
		_, rest, _ := bytes.Cut(bytes.ToLower(header), []byte("\nretry-after: "))
		seconds, _, _ := bytes.Cut(rest, []byte("\r"))
		retry, _ := time.ParseDuration(string(seconds) + "s") // zero without the header
		return nil, BusyError{fmt.Sprintf("%s: %.300s", line, body), retry}
	}
	return nil, fmt.Errorf("%s: %.300s", line, body)
}

// BusyError is an HTTP response whose status code asks the client to retry later.
type BusyError struct {
	text  string
	retry time.Duration
}

func (e BusyError) Error() string { return e.text }

// SocketError is an error message on a realtime socket.
type SocketError struct {
	Code  int // one of Nakama's socket error codes
	text  string
	retry time.Duration
}

func (e SocketError) Error() string { return e.text }

// ErrorIn returns the SocketError in a reply or a push, or nil if the message is not an error.
func ErrorIn(message []byte) error {
	// Some builds of Nakama put a space after each comma.
	rest := bytes.TrimLeft(bytes.TrimPrefix(message, []byte(replyPrefix)), "{, ")
	if !bytes.HasPrefix(rest, []byte(`"error"`)) {
		return nil
	}
	var decoded struct {
		Error struct {
			Code    int
			Context map[string]string
		}
	}
	_ = json.Unmarshal(message, &decoded) // a malformed error is still an error
	e := SocketError{Code: decoded.Error.Code, text: string(message)}
	if decoded.Error.Context["unknown"] == "" {
		e.retry, _ = time.ParseDuration(decoded.Error.Context["retry_ms"] + "ms")
	}
	return e
}

// RetryAfter returns the delay that the server asked for when it refused a request without effect.
// It returns zero for any other error.
func RetryAfter(err error) time.Duration {
	if busy, ok := errors.AsType[BusyError](err); ok {
		return busy.retry
	}
	refused, _ := errors.AsType[SocketError](err)
	return refused.retry
}
