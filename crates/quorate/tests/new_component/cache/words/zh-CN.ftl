component-cache = Redis 缓存
watch-cache-full = { $host }：缓存即将写满，请增加内存
