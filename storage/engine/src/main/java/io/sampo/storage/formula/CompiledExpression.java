package io.sampo.storage.formula;

/** A compiled formula expression. Thread-safe. */
@FunctionalInterface
interface CompiledExpression {
  /** Computes the value for a point. Throws if a variable is missing or the result not finite. */
  double of(FormulaVariableProvider point);
}
