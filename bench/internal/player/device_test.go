package player

import (
	"errors"
	"testing"
)

func TestBusyDependsOnTheStatusCode(t *testing.T) {
	for response, busy := range map[string]bool{
		"HTTP/1.1 429 Too Many Requests\r\n\r\n":                     true,
		"HTTP/1.1 503 Service Unavailable\r\n\r\nno leader":          true,
		"HTTP/1.1 500 Internal Server Error\r\n\r\n 503 retry later": false,
	} {
		_, err := responseBody([]byte(response), "200")
		if err == nil || errors.As(err, new(BusyError)) != busy {
			t.Errorf("%q: got %#v, want busy = %v", response, err, busy)
		}
	}
}
