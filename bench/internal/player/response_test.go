package player

import (
	"testing"
	"time"
)

func TestChunkedResponse(t *testing.T) {
	response := []byte("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n[1\r\n1\r\n]\r\n0\r\n\r\n")
	for n := range len(response) {
		if responseSize(response[:n]) != 0 {
			t.Errorf("%q counts as complete", response[:n])
		}
	}
	body, err := responseBody(response[:responseSize(response)], "200")
	if string(body) != "[1]" || err != nil {
		t.Errorf("got %q, %v", body, err)
	}
}

func TestRetryAfter(t *testing.T) {
	for message, want := range map[string]time.Duration{
		"HTTP/1.1 503 Busy\r\nRetry-After: 2\r\n\r\n":                2 * time.Second,
		"HTTP/1.1 503 Busy\r\n\r\n":                                  0,
		`{"cid":"1", "error":{"context":{"retry_ms":"1000"}}}`:       time.Second,
		`{"error":{"context":{"retry_ms":"1000"}}}`:                  time.Second,
		`{"error":{"context":{"retry_ms":"1000","unknown":"true"}}}`: 0,
	} {
		err := ErrorIn([]byte(message))
		if err == nil {
			_, err = responseBody([]byte(message), "200")
		}
		if got := RetryAfter(err); got != want {
			t.Errorf("%q: got %v, want %v", message, got, want)
		}
	}
}
