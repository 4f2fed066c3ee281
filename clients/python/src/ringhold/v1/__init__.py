"""The messages of kv.proto, as clients/python/generate writes them."""
