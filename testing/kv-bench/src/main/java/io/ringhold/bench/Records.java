package io.ringhold.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Locale;
import java.util.random.RandomGenerator;

/// Generates the benchmark's records: consecutive keys of 24 bytes, and 256 random bytes as values.
record Records(int count) {
  static final String KEY_FORMAT = "bench/%018d";
  static final int KEY_BYTES = 24;
  static final int VALUE_BYTES = 256;

  byte[] key(int number) {
    return String.format(Locale.ROOT, KEY_FORMAT, number).getBytes(US_ASCII);
  }

  byte[] value(RandomGenerator random) {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    return value;
  }
}
