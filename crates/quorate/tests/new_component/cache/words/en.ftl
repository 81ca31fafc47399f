component-cache = Redis
watch-cache-full = { $host }: the cache is nearly full; give it more memory
