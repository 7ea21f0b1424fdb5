package io.sampo.storage.payload;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Condition.GeoRadius;
import io.sampo.storage.model.GeoPoint;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class GeoPredicatesTest {
  /** Includes the poles, the antimeridian, and circles from a metre to the whole Earth. */
  @Test
  void aRadiusAgreesWithTheGreatCircleDistance() {
    var random = new SplittableRandom(1);
    for (int i = 0; i < 100_000; i++) {
      var center =
          new GeoPoint(
              Math.clamp(random.nextDouble(-200, 200), -180, 180),
              Math.clamp(random.nextDouble(-95, 95), -90, 90));
      double reach = Math.pow(10, random.nextDouble(-5, 2.5));
      double lon = Math.IEEEremainder(center.lon() + random.nextDouble(-reach, reach), 360);
      double lat = Math.clamp(center.lat() + random.nextDouble(-reach, reach), -90, 90);
      double distance = GeoPredicates.metres(center.lon(), center.lat(), lon, lat);
      double radius =
          distance * (1 + random.nextInt(-1, 2) * Math.pow(10, random.nextDouble(-12, 0)));
      assertThat(GeoPredicates.radius(new GeoRadius(center, radius)).test(lon, lat))
          .as("%s, %s within %s m of %s", lon, lat, radius, center)
          .isEqualTo(distance < radius);
    }
  }
}
