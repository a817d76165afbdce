// SELECT value FROM storage WHERE collection = 'saves' AND key = 'hero' AND user_id = ANY($1)
export function heroes(nk: nkruntime.Nakama, userIds: string[]) {
  const ids = userIds.map((userId) => ({ collection: "saves", key: "hero", userId }));
  return nk.storageRead(ids).map((o) => o.value);
}

// SELECT key FROM storage WHERE collection = 'saves' AND user_id = $1
export function saveKeys(nk: nkruntime.Nakama, userId: string) {
  const keys: string[] = [];
  let cursor: string | null = null;
  do {
    const page: nkruntime.StorageObjectList = nk.storageList(userId, "saves", 100, cursor);
    page.objects?.forEach((o) => keys.push(o.key));
    cursor = page.cursor ?? null;
  } while (cursor);
  return keys;
}

// SELECT user_id FROM storage WHERE collection = 'saves' AND key = 'hero'
// AND (value->>'level')::int >= $1 ORDER BY (value->>'level')::int DESC LIMIT 10
export function strongest(nk: nkruntime.Nakama, level: number) {
  const found = nk.storageIndexList("heroes", `+value.level:>=${level}`, 10, ["-value.level"]);
  return found.objects.map((o) => o.userId);
}

export function registerIndex(initializer: nkruntime.Initializer) {
  initializer.registerStorageIndex("heroes", "saves", "hero", ["level"], ["level"], 100000, false);
}
