package store

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/thronggrid/throng/grid/core/clock"
)

const (
	partsMax = 10_000
	// The pauses between the attempts at a request double, and add up to about a minute.
	pauseMin, pauseMax = 250 * time.Millisecond, 32 * time.Second
	// silenceMax is how long a download may receive nothing before it uses a new connection.
	silenceMax = 30 * time.Second
)

// brokenError is a failure in the middle of a response.
type brokenError struct{ error }

func isTemporary(err error) bool {
	e := minio.ToErrorResponse(err)
	return e.StatusCode >= 500 && e.StatusCode != http.StatusNotImplemented ||
		e.StatusCode == http.StatusTooManyRequests || e.Code == "RequestTimeout" ||
		errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, new(net.Error)) ||
		errors.As(err, new(brokenError))
}

// retry repeats a request after a failure of the network or the server. The library's own retries
// last under a second. A server that was never reached may be a mistake, which is reported quickly.
func (b *bucket) retry(ctx context.Context, request func() error) error {
	for pause := pauseMin; ; pause *= 2 {
		err := request()
		b.reached = b.reached || err == nil
		patient := b.reached && !b.impatient
		if !isTemporary(err) || pause > pauseMax || !patient && pause > 2*pauseMin ||
			clock.Sleep(ctx, b.clock, pause) != nil {
			return err
		}
	}
}

// checksum returns a request's Content-MD5, which buckets with Object Lock require.
func checksum(data []byte) string {
	sum := md5.Sum(data)
	return base64.StdEncoding.EncodeToString(sum[:])
}

// put uploads an object in parts. The library's PutObject refuses to do that for Google, and
// discards all parts when one fails.
func (b *bucket) put(ctx context.Context, name string, r io.Reader) error {
	key, none := b.prefix+name, minio.PutObjectOptions{}
	part, err := io.ReadAll(io.LimitReader(r, 1))
	if err != nil {
		return err
	} else if len(part) == 0 {
		return b.finish(ctx, name, 0, func() (minio.UploadInfo, error) {
			return b.client.PutObject(ctx, b.url.Host, key, bytes.NewReader(nil), 0, checksum(nil),
				"", none)
		})
	}
	var id string
	if err := b.retry(ctx, func() (err error) {
		id, err = b.client.NewMultipartUpload(ctx, b.url.Host, key, none)
		return err
	}); err != nil {
		return err
	}
	parts, size, err := b.putParts(ctx, key, id, io.MultiReader(bytes.NewReader(part), r))
	if err != nil {
		return err
	}
	return b.finish(ctx, name, size, func() (minio.UploadInfo, error) {
		return b.client.CompleteMultipartUpload(ctx, b.url.Host, key, id, parts, none)
	})
}

// putParts uploads parts of equal size, as R2 requires.
func (b *bucket) putParts(
	ctx context.Context, key, id string, r io.Reader,
) (parts []minio.CompletePart, size int64, _ error) {
	part := bytes.NewBuffer(make([]byte, 0, PartBytes+bytes.MinRead))
	for number := 1; ; number++ {
		part.Reset()
		n, err := part.ReadFrom(io.LimitReader(r, PartBytes))
		if size += n; err != nil || n == 0 {
			return parts, size, err
		} else if number > partsMax {
			return nil, 0, fmt.Errorf("the backup exceeds %d GiB", partsMax*PartBytes>>30)
		}
		var stored minio.ObjectPart
		if err := b.retry(ctx, func() (err error) {
			stored, err = b.client.PutObjectPart(ctx, b.url.Host, key, id, number,
				bytes.NewReader(part.Bytes()), n,
				minio.PutObjectPartOptions{Md5Base64: checksum(part.Bytes())})
			return err
		}); err != nil {
			return nil, 0, err
		}
		parts = append(parts, minio.CompletePart{PartNumber: number, ETag: stored.ETag})
	}
}

// finish sends the request that creates an object. If its reply is lost, the server may refuse the
// repetition although the object exists.
func (b *bucket) finish(
	ctx context.Context, name string, size int64, request func() (minio.UploadInfo, error),
) error {
	return b.retry(ctx, func() error {
		_, err := request()
		if err != nil {
			if o, missing := b.stat(ctx, name); missing == nil && o.Size == size {
				return nil
			}
		}
		return err
	})
}

func (b *bucket) get(ctx context.Context, name string) (io.ReadCloser, error) {
	return &download{bucket: b, ctx: ctx, key: b.prefix + name}, nil
}

// download reads an object, and continues at the same place if the connection breaks.
type download struct {
	*bucket
	ctx       context.Context
	key, etag string
	offset    int64
	body      io.ReadCloser // nil between connections
	cancel    func()
}

func (d *download) Read(p []byte) (n int, _ error) {
	err := d.retry(d.ctx, func() (err error) {
		if d.body == nil {
			if err := d.open(); err != nil {
				return err
			}
		}
		defer d.clock.AfterFunc(silenceMax, d.cancel).Stop()
		n, err = d.body.Read(p)
		if d.offset += int64(n); err == nil || err == io.EOF {
			return err
		} else if _ = d.Close(); n > 0 {
			return nil
		}
		return brokenError{fmt.Errorf("the connection broke at byte %d: %v", d.offset, err)}
	})
	return n, err
}

func (d *download) open() error {
	var o minio.GetObjectOptions
	if d.offset > 0 {
		_ = o.SetRange(d.offset, 0) // the range is valid
	}
	ctx, cancel := context.WithCancel(d.ctx)
	body, info, header, err := d.client.GetObject(ctx, d.url.Host, d.key, o)
	if err != nil {
		cancel()
		return err
	}
	d.body, d.cancel, d.reached = body, cancel, true
	if d.offset > 0 && (info.ETag != d.etag ||
		!strings.HasPrefix(header.Get("Content-Range"), fmt.Sprintf("bytes %d-", d.offset))) {
		_ = d.Close()
		return errors.New("the connection broke, and the server did not resume the same object")
	}
	d.etag = info.ETag
	return nil
}

func (d *download) Close() error {
	if d.body != nil {
		_ = d.body.Close() // only a read's error matters
		d.cancel()
		d.body = nil
	}
	return nil
}
