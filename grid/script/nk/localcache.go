package nk

import (
	"math"
	"time"

	"github.com/thronggrid/throng/grid/script/cache"
)

// The encodings of cached values.
const (
	asText  uint8 = iota
	asSaved       // serialized by VM.Save
	asJSON        // used if VM.Save fails; an object loses its methods
)

// cacheKey reads the key in the first argument. As on Nakama, each language has its own keys.
func (c Call) cacheKey() string {
	key := c.input(1, "key string")
	if c.JavaScript {
		return "\x00js\x00" + key
	}
	return key
}

// nk.localcache_get(key: string, fallback?: any): any - Returns a cached value, or the fallback.
// Differs in Lua: returns a copy, which the script may change
func cacheGet(c Call) {
	cached, found := c.Cache.Get(c.cacheKey())
	switch {
	case !found && c.JavaScript && !c.has(2): // the result is undefined
	case !found:
		c.Return(c.Arg(2).Native)
	case cached.Kind == asText:
		c.ReturnString(cached.Text)
	case cached.Kind == asSaved:
		c.spendBytes(len(cached.Text))
		v, err := c.Restore([]byte(cached.Text))
		c.check("failed to read the cache", err)
		c.Return(v.Native)
	default:
		c.spendBytes(len(cached.Text))
		c.Return(JSON(cached.Text))
	}
}

// nk.localcache_put(key: string, value: any, ttlSeconds?: number): void - Stores a value in this
// node's cache.
// Differs in Lua: stores a copy of up to 16 MiB, which cannot contain functions; a full cache
// evicts the least recently used entries
// Differs in JavaScript: also accepts objects, and stores a copy of up to 16 MiB; a full cache
// evicts the least recently used entries
func cachePut(c Call) {
	key, ttl := c.cacheKey(), min(c.OptInt64(3, 0), math.MaxInt64/int64(time.Second))
	c.expect(ttl >= 0, 3, "ttl must be 0 or more")
	c.check("", c.Cache.Put(key, c.cacheValue(2), time.Duration(ttl)*time.Second))
}

func (c Call) cacheValue(n int) cache.Value {
	v, kind := c.Arg(n), asSaved
	if v.Kind == KindString {
		return cache.Value{Text: v.Text(), Kind: asText}
	}
	data, err := c.Save(v, cache.EntryBytesMax)
	if err != nil {
		kind = asJSON
		if data, err = c.EncodeJSON(v, cache.EntryBytesMax, true); err != nil {
			c.ArgError(n, err.Error())
		}
	}
	c.spendBytes(len(data))
	return cache.Value{Text: string(data), Kind: kind}
}

// nk.localcache_delete(key: string): void - Removes a cached value.
// Differs in JavaScript: each language has its own keys, but clearing also removes Lua's entries
func cacheDelete(c Call) { c.Cache.Delete(c.cacheKey()) }

// nk.localcache_clear(): void - Empties this node's cache.
// Differs in JavaScript: each language has its own keys, but clearing also removes Lua's entries
func cacheClear(c Call) { c.Cache.Clear() }
