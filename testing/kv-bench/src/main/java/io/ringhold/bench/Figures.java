package io.ringhold.bench;

import java.util.OptionalDouble;

/// The throughput, latency and cost of a store in one run of a workload at one concurrency.
///
/// @param cpuMicros processor time of all its servers for one operation; empty where it is not
///   known
/// @param busiestCpuMicros the part of `cpuMicros` that the busiest server used
/// @param switches context switches of all its servers for one operation; empty if unknown
/// @param errors requests that failed; they count in nothing else
record Figures(
    double operationsPerSecond,
    double p50Micros,
    double p99Micros,
    OptionalDouble cpuMicros,
    OptionalDouble busiestCpuMicros,
    OptionalDouble switches,
    long errors) {}
