package io.ringhold.bench.storage;

/// The measured cost of a storage operation: latency and CPU in nanoseconds, and bytes allocated.
record Figures(double mean, double p50, double p99, double cpu, double allocated) {}
