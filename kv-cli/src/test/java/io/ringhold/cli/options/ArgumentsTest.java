package io.ringhold.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.client.Receipt;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class ArgumentsTest {
  @ParameterizedTest
  @CsvSource({
    "500ms,PT0.5S",
    "10s,PT10S",
    "10,PT10S",
    "2m,PT2M",
    "1H,PT1H",
    "1 h,PT1H",
    "1h30m,PT90M",
    "1H 30M,PT90M",
    "1.5h,PT90M",
    "0.5,PT0.5S",
    "30min,PT30M",
    "1w,P7D",
    "2 days,P2D",
    "999999999d,P999999999D"
  })
  void durationsHaveUnits(String text, Duration duration) {
    assertThat(Arguments.duration(text)).isEqualTo(duration);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0",
        "0s",
        "-1s",
        "1h30",
        "s",
        "99999999999",
        "1,5h",
        "0,500s",
        "1M",
        "1.000",
        "1 month",
        "1 30s",
        "0.1ms",
        "9999999999999999w"
      })
  void refusesWhatIsNoDuration(String text) {
    assertThatThrownBy(() -> Arguments.duration(text)).isInstanceOf(TypeConversionException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "'1,000',1000",
    "'-1,000',-1000",
    "1_000_000,1000000",
    "10k,10000",
    "2.5M,2500000",
    "010,10",
    "+7,7",
    "-9223372036854775808,-9223372036854775808"
  })
  void countsHaveGroupsAndUnits(String text, long count) {
    assertThat(Arguments.count(text)).isEqualTo(count);
  }

  @ParameterizedTest
  @CsvSource({
    "0,0",
    "'4,096',4096",
    "500k,512000",
    "10G,10737418240",
    "10 GB,10737418240",
    "1.5GiB,1610612736",
    "1Ti,1099511627776",
    "1MiB/s,1048576",
    "0.0001k,1"
  })
  void sizesArePowersOf1024(String text, long bytes) {
    assertThat(Sizes.bytes(text)).isEqualTo(bytes);
    assertThat(new Sizes.Converter().convert(text)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1.000", "1,5", "1,00k", "1 2", "10Mbit", "9223372036854775808"})
  void refusesNumbersThatCouldBeMisread(String text) {
    assertThatThrownBy(() -> Arguments.count(text)).isInstanceOf(TypeConversionException.class);
    assertThatThrownBy(() -> Sizes.bytes(text)).hasMessageContaining("not a size");
  }

  @Test
  void aReceiptIsReadAsItIsPrinted() {
    var receipt = new Receipt(3, 2, 40);

    assertThat(Arguments.text(receipt)).isEqualTo("3:2:40");
    assertThat(Arguments.receipt("3:2:40")).isEqualTo(receipt);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "3:2", "3:2:-1", "a:b:c", "3:2:40:1"})
  void refusesWhatIsNoReceipt(String text) {
    assertThatThrownBy(() -> Arguments.receipt(text)).isInstanceOf(TypeConversionException.class);
  }

  @Test
  void plainTextIsUtf8() {
    assertThat(Arguments.notUtf8(new String[] {"put", "schlüssel", "😀"})).isEmpty();
  }
}
