package io.sampo.storage.formula;

/** A compiled formula expression. Thread-safe. */
@FunctionalInterface
interface CompiledExpression {
  /** Evaluates the expression. Throws if a value is missing or the result is not finite. */
  double of(FormulaPoint point);
}
